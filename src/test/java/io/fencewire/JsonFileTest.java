package io.fencewire;

import static io.fencewire.FileFixture.TOPIC;
import static io.fencewire.FileFixture.storedNames;
import static io.fencewire.JsonFileClient.CHUNK;
import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storm.Patience;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JSON commands for files, in one JVM. */
@Tag("slow")
class JsonFileTest {
  private FileFixture net;
  private Node node;
  private JsonFileClient json;

  @BeforeEach
  void start(@TempDir Path folder) {
    net = new FileFixture(folder);
    node = net.start(net.stored("studio").set("files.maxBytes", "8MiB"));
    json = new JsonFileClient(net.vertx, "studio");
  }

  @AfterEach
  void stop() {
    net.close();
  }

  private JsonObject publish(String name, String text) {
    return json.ok("publishFile", "topic", TOPIC, "name", name, "text", text)
        .getJsonObject("reference");
  }

  @Test
  void aLargeFileTravelsInChunksAndRepeatedCommandsChangeNothing() {
    Node other = net.start(net.options("viewer"), node);
    byte[] content = MemoryStreams.content(1, 3 * CHUNK + 17);

    JsonObject reference = json.upload(content);

    assertThat(json.ok("replay", "topic", TOPIC).getJsonArray("messages")).hasSize(1);
    JsonFileClient viewer = new JsonFileClient(net.vertx, "viewer");
    assertThat(Arrays.mismatch(viewer.download(reference, 0), content)).isEqualTo(-1);
    assertThat(viewer.download(reference, content.length - 5))
        .isEqualTo(Arrays.copyOfRange(content, content.length - 5, content.length));
    assertThat(viewer.download(reference, content.length)).isEmpty();
    assertThat(storedNames(other)).hasSize(1);
    assertThat(json.send("fetchFile", "topic", TOPIC, "reference", reference).getString("error"))
        .contains("startDownload");
  }

  @Test
  void aSmallFileNeedsOneCommandAndItsMessageNamesIt() {
    Node hub = net.start(net.stored("hub"), node);
    JsonObject published = json.ok(
        "publishFile",
        "topic",
        TOPIC,
        "text",
        "tea",
        "name",
        "menu",
        "key",
        "k",
        "metadata",
        JsonObject.of("version", 2),
        "replicas",
        hub.identity().toString());

    assertThat(published.getInteger("copies")).isEqualTo(1);
    assertThat(storedNames(hub)).containsExactly("menu");
    JsonObject message =
        json.ok("replay", "topic", TOPIC).getJsonArray("messages").getJsonObject(0);
    assertThat(message.getString("key")).isEqualTo("k");
    assertThat(message.getString("id")).isEqualTo(published.getString("id"));
    assertThat(message.getString("text")).contains("\"version\":2");
    assertThat(json.ok("fetchFile", "topic", TOPIC, "reference", message.getString("text")))
        .isEqualTo(JsonObject.of("body", "dGVh"));
    assertThat(json.ok("fetchFile", "topic", TOPIC, "reference", publish("empty", "")))
        .isEqualTo(JsonObject.of("body", ""));
  }

  @Test
  void aMissingChunkPublishesNothingAndTheUploadGoesOn() {
    String transfer = json.startUpload();
    json.ok("writeChunk", "transfer", transfer, "offset", 0, "text", "ab");

    for (int wrong : new int[] {0, 1, 4}) {
      assertThat(json.send("writeChunk", "transfer", transfer, "offset", wrong, "text", "cd")
              .getString("key"))
          .isEqualTo("offset");
    }
    assertThat(json.send("finishUpload", "transfer", transfer, "size", 4).getString("key"))
        .isEqualTo("size");
    assertThat(storedNames(node)).isEmpty();

    json.ok("writeChunk", "transfer", transfer, "offset", 2, "text", "cd");
    JsonObject file = json.ok("finishUpload", "transfer", transfer, "size", 4);
    assertThat(json.download(file.getJsonObject("reference"), 0)).asString().isEqualTo("abcd");
    assertThat(json.ok("transferStatus", "transfer", transfer))
        .isEqualTo(JsonObject.of("phase", "storing", "bytes", 4, "total", 0, "isDone", true));
  }

  @Test
  void anUploadBelowItsAnnouncedSizeNamesBothSizes() {
    String transfer = json.ok("startUpload", "topic", TOPIC, "size", 10).getString("transfer");
    json.ok("writeChunk", "transfer", transfer, "offset", 0, "text", "abcde");
    Patience.until(
        () -> json.ok("transferStatus", "transfer", transfer).getLong("bytes") == 5,
        () -> "the chunk is not stored");

    assertThat(json.send("finishUpload", "transfer", transfer, "size", 5).getString("error"))
        .contains("should have 10 bytes, and has only 5");
    assertThat(storedNames(node)).isEmpty();
  }

  @Test
  void aCancelledTransferLeavesNothingAndSaysSo() {
    String upload = json.startUpload();
    json.ok("writeChunk", "transfer", upload, "offset", 0, "text", "half");
    json.ok("cancelTransfer", "transfer", upload);

    assertThat(json.send("finishUpload", "transfer", upload, "size", 4).getString("reason"))
        .isEqualTo("cancelled");
    Patience.until(() -> net.onDisk("studio", ".upload").isEmpty(), () -> "a part is left");
    assertThat(await(node.network().files())).isEmpty();

    String download = json.ok("startDownload", "topic", TOPIC, "reference", publish("a", "tea"))
        .getString("transfer");
    json.ok("cancelTransfer", "transfer", download);
    assertThat(json.send("readChunk", "transfer", download, "offset", 0).getString("reason"))
        .isEqualTo("cancelled");
  }

  @Test
  void aReaderThatStopsHoldsTheDownloadBack() {
    JsonObject reference = json.upload(MemoryStreams.content(2, 8 * CHUNK));
    String transfer =
        json.ok("startDownload", "topic", TOPIC, "reference", reference).getString("transfer");
    json.ok("readChunk", "transfer", transfer, "offset", 0);

    assertThat(json.download(reference, 0)).hasSize(8 * CHUNK); // it would have ended by now

    assertThat(json.ok("transferStatus", "transfer", transfer).getLong("bytes")).isZero();
  }

  @Test
  void aFailureNamesItsReasonOrItsField() {
    JsonObject reference = publish("a", "tea");
    assertThat(json.send("startUpload", "topic", TOPIC, "size", 9 << 20).getString("reason"))
        .isEqualTo("quota");
    JsonObject uncopied =
        json.send("publishFile", "topic", TOPIC, "text", "b", "copies", 1, "seconds", 1);
    assertThat(uncopied.getString("id")).startsWith(node.identity().toString());
    assertThat(uncopied.getInteger("missing")).isEqualTo(1);
    assertThat(List.of(
            json.send("publishFile", "topic", TOPIC, "text", "", "path", "report.txt"),
            json.send("fetchFile", "topic", TOPIC, "reference", reference, "path", "report.txt"),
            json.send("publishFile", "topic", TOPIC, "text", "x".repeat(CHUNK + 1)),
            json.send("startUpload", "topic", TOPIC, "metadata", 7),
            json.send("fetchFile", "topic", TOPIC, "reference", "tea"),
            json.send("fetchFile", "topic", TOPIC),
            json.send("fetchFile", "topic", TOPIC, "reference", reference, "offset", 4),
            json.send("readChunk", "transfer", "7", "offset", 0),
            json.send("readChunk", "transfer", json.startUpload(), "offset", 0)))
        .map(reply -> reply.getString("key"))
        .containsExactly(
            "path",
            "path",
            "text",
            "metadata",
            "reference",
            "reference",
            "offset",
            "transfer",
            "transfer");
  }

  @Test
  void forgottenTransfersAreLimitedAndFinishedOnesDoNotCount() {
    JsonObject reference = publish("a", "tea");
    for (int i = 0; i < 130; i++) {
      json.download(reference, 0);
    }
    for (int i = 0; i < 128; i++) {
      json.ok("startDownload", "topic", TOPIC, "reference", reference);
    }
    assertThat(json.send("startUpload", "topic", TOPIC).getString("error"))
        .contains("128 transfers");
  }

  @Test
  void theListComesInPages() {
    List.of("a", "b", "c").forEach(name -> publish(name, name));
    List<String> names = new ArrayList<>();
    String after = "";
    for (boolean isAll = false; !isAll; ) {
      JsonObject page = json.ok("files", "most", 2, "after", after);
      JsonArray files = page.getJsonArray("files");
      for (int i = 0; i < files.size(); i++) {
        assertThat(files.getJsonObject(i).getString("state")).isEqualTo("stored");
        names.add(files.getJsonObject(i).getJsonObject("reference").getString("name"));
        after = files.getJsonObject(i).getString("cursor");
      }
      isAll = page.getBoolean("isAll");
    }
    assertThat(names).containsExactlyInAnyOrder("a", "b", "c");
    assertThat(json.ok("files", "topic", "other").getJsonArray("files")).isEmpty();
  }

  @Test
  void aChunkBeyondTheAnnouncedSizeIsRefusedAtOnce() {
    String transfer = json.ok("startUpload", "topic", TOPIC, "size", 10).getString("transfer");
    json.ok("writeChunk", "transfer", transfer, "offset", 0, "text", "abcde");

    assertThat(json.send("writeChunk", "transfer", transfer, "offset", 5, "text", "fghijklm")
            .getString("error"))
        .contains("should have 10 bytes, but this chunk ends at 13");
  }
}
