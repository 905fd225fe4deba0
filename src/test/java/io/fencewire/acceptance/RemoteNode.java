package io.fencewire.acceptance;

import static io.fencewire.Ear.await;
import static io.fencewire.acceptance.Inbox.until;
import static io.vertx.core.Future.succeededFuture;
import static io.vertx.core.buffer.Buffer.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.MemoryStreams;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.DirectRequestOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.EventBusBridge;
import io.fencewire.api.EventBusBridgeOptions;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.Message;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.PeerStatus;
import io.fencewire.api.PeerStream;
import io.fencewire.api.PublishOptions;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * The other end of a case: an ordinary node in one JVM. Cases have no access to its API, so that its calls don't count as
 * {@linkplain OperationList covered}.
 */
final class RemoteNode {
  static final Codec<String> TEXT = Codec.of(Buffer::buffer, Buffer::toString);

  private final Vertx vertx;
  private final Node node;
  private final PeerNetwork network;

  RemoteNode(Vertx vertx, FencewireOptions options) {
    this.vertx = vertx;
    this.node = await(Fencewire.start(vertx, options));
    this.network = node.network();
  }

  Vertx vertx() {
    return vertx;
  }

  PeerId identity() {
    return node.identity();
  }

  String address() {
    return node.address();
  }

  List<PeerStatus> peers() {
    return await(network.peers());
  }

  /** Waits until it has a connection. */
  RemoteNode online() {
    until(() -> assertThat(peers()).anyMatch(peer -> peer.state() == ConnectionState.LIVE));
    return this;
  }

  Future<PeerConnection> connect(String address) {
    return network.connect(address);
  }

  MessageId publish(String topic, String text) {
    return await(network.publish(topic, buffer(text)));
  }

  MessageId publish(String topic, Envelope<String> message) {
    return await(network.topic(topic, TEXT).withHeaders().publish(message));
  }

  /** Publishes, and waits for the copies that its preset asks for. */
  MessageId store(String topic, String text) {
    return await(network.publish(topic, buffer(text), new PublishOptions()));
  }

  /** The first messages of a topic. */
  List<Message<Envelope<String>>> replay(String topic, int count) {
    Inbox<Message<Envelope<String>>> inbox = new Inbox<>();
    MessageStream<Envelope<String>> stream =
        network.topic(topic, TEXT).withHeaders().replay().handler(inbox::add);
    try {
      return inbox.next(count);
    } finally {
      await(stream.cancel());
    }
  }

  List<String> replayTexts(String topic, int count) {
    return replay(topic, count).stream().map(message -> message.body().value()).toList();
  }

  /** Answers each request with its text and an exclamation mark, and with its headers. */
  Future<Subscription> answer(String topic) {
    return network.handleWithHeaders(topic, (request, headers) -> {
      Envelope<Buffer> reply = Envelope.of(buffer(request.body() + "!"));
      headers.forEach(header -> reply.addHeader(header.getKey(), header.getValue()));
      return succeededFuture(reply);
    });
  }

  Future<String> request(PeerId peer, String topic, String text) {
    return network.request(peer, topic, buffer(text), Duration.ofSeconds(15)).map(Buffer::toString);
  }

  Envelope<Buffer> request(PeerId peer, String topic, Envelope<Buffer> request) {
    return await(network.requestWithHeaders(peer, topic, request, Duration.ofSeconds(15)));
  }

  /** Asks any node that handles the topic. */
  String submit(String topic, String text) {
    PeerRequestOptions patient = new PeerRequestOptions().setTimeout(Duration.ofSeconds(15));
    return await(network.request(topic, buffer(text), patient)).toString();
  }

  /** Sends back all that a stream brings. */
  Future<Subscription> echoStreams(String topic) {
    return network.onStream(topic, stream -> {
      var _ = stream.pipeTo(stream); // the caller sees a failure
    });
  }

  PeerStream openStream(PeerId peer, String topic) {
    return await(network.openStream(peer, topic));
  }

  PeerStream openStream(String topic) {
    return await(network.openStream(topic));
  }

  FileReference publishFile(String topic, byte[] content) {
    FilePublishOptions options =
        new FilePublishOptions().setName("remote.bin").setCopies(new PublishOptions());
    return await(network
            .files(topic)
            .publish(new MemoryStreams.Source(content), options)
            .future())
        .reference();
  }

  byte[] fetch(String topic, FileReference file) {
    MemoryStreams.Sink sink = new MemoryStreams.Sink();
    await(network.files(topic).fetch(file, sink, new FileFetchOptions()).future());
    return sink.bytes();
  }

  /** Starts a bridge, and returns what closes it. */
  Supplier<Future<?>> bridge(EventBusBridgeOptions options) {
    return await(EventBusBridge.start(network, options))::close;
  }

  Future<Void> close() {
    return node.close();
  }

  Future<Buffer> requestMember(String member, String topic, DirectRequestOptions options) {
    return node.network().requestMember(member, topic, Buffer.buffer(), options);
  }

  /** The name that it has, or gets from its enroller. */
  String enrolledName() {
    return await(network.membership().enrolled()).name();
  }
}
