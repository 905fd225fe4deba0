package io.fencewire.app.admin;

import io.fencewire.common.AtomicFiles;
import io.fencewire.common.PrivateFiles;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The file with the hashes and the rights of the scoped tokens. Several JVMs may share it. The methods block. */
public final class ScopedTokenFile {
  /** What the file's name adds to that of {@code admin.tokenFile}. */
  public static final String SUFFIX = ".scoped";

  /** What the secret of every scoped token begins with. */
  public static final String SECRET_PREFIX = "fwtoken1_";

  private static final String MAGIC = "fwtokens";
  private static final int BYTES_MAX = 4 << 20;

  /** A JVM can hold only one lock on a file. */
  private static final Object WRITING = new Object();

  private final Path path;
  private String cachedVersion = "";
  private List<ScopedToken> cached = List.of();

  ScopedTokenFile(Path path) {
    this.path = path;
  }

  /** Whether this is a token file. Its own bytes may be damaged, so the admin token or the lock beside it decides. */
  public static boolean matches(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.endsWith(SUFFIX)
        && (Files.exists(file.resolveSibling(name + ".lock"))
            || Files.isRegularFile(
                file.resolveSibling(name.substring(0, name.length() - SUFFIX.length()))));
  }

  /** Whether this file is intact, and has the format of a newer release. */
  public static boolean isNewer(Path file) throws IOException {
    byte[] bytes = Files.size(file) > BYTES_MAX ? new byte[0] : Files.readAllBytes(file);
    return StateFileCodec.format(bytes, MAGIC) > StateFileCodec.FORMAT
        && StateFileCodec.hasChecksum(bytes);
  }

  /** Fails if the admin port could not read this file. */
  public static void check(Path file) throws IOException {
    new ScopedTokenFile(file).read();
  }

  /** The tokens; none if there is no file. An unchanged file is not read again. */
  synchronized List<ScopedToken> read() throws IOException {
    try {
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      String version = file.fileKey() + " " + file.lastModifiedTime() + " " + file.size();
      if (file.size() > BYTES_MAX) {
        throw new IOException("it is longer than " + BYTES_MAX + " bytes");
      }
      if (!version.equals(cachedVersion)) {
        cached = decode(Files.readAllBytes(path));
        cachedVersion = version;
      }
      return cached;
    } catch (NoSuchFileException missing) {
      return List.of();
    }
  }

  /** Changes the stored tokens under a lock, so that no JVM undoes another's revocation. */
  synchronized List<ScopedToken> update(Consumer<List<ScopedToken>> change) throws IOException {
    synchronized (WRITING) {
      try (FileChannel lock = FileChannel.open(
          Path.of(path + ".lock"),
          Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
          PrivateFiles.mode(path, "rw-------"))) {
        lock.lock();
        cachedVersion = "";
        List<ScopedToken> tokens = new ArrayList<>(read());
        change.accept(tokens);
        cachedVersion = "";
        AtomicFiles.replace(path, encode(tokens));
        return tokens;
      }
    }
  }

  private static byte[] encode(List<ScopedToken> tokens) {
    JsonArray json =
        new JsonArray(tokens.stream().map(ScopedToken::toStoredJson).toList());
    byte[] bytes =
        StateFileCodec.finish(StateFileCodec.begin(MAGIC).bytes(json.toBuffer().getBytes()));
    if (bytes.length > BYTES_MAX) {
      throw HttpProblem.of(
          409,
          "the tokens would take more than " + BYTES_MAX
              + " bytes, which is the limit; revoke one");
    }
    return bytes;
  }

  private static List<ScopedToken> decode(byte[] bytes) throws IOException {
    try {
      ByteReader in = StateFileCodec.open(bytes, MAGIC);
      return new JsonArray(Buffer.buffer(in.array(in.remaining(), "tokens")))
          .stream().map(json -> ScopedToken.fromStoredJson((JsonObject) json)).toList();
    } catch (WireException | DecodeException | IllegalArgumentException damage) {
      throw new IOException(damage.getMessage(), damage);
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
