package io.fencewire.attack;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A peer that knows how to behave, and need not. */
final class Stranger implements AutoCloseable {
  /** The connection ended without a word. */
  static final int NO_WORD = -1;

  /** A place was given. */
  static final int ACCEPTED = 0;

  /** The network's name, as it travels. */
  static final byte[] NETWORK = sha256("fencewire".getBytes(UTF_8));

  /** Little waits in the kernel, so that a node soon notices who does not read. */
  private static final int RECEIVED_BYTES = 16 * 1024;

  private static final int PATIENCE_MILLIS = 20_000;
  private static final int NO_ADDRESS = 4130;

  private final Key key;
  private final Socket socket;
  private final InputStream in;
  private Frame[] afterResponse = {};
  private boolean hasGotPolicy;

  private Stranger(Key key, Socket socket) throws IOException {
    this.key = key;
    this.socket = socket;
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.setTcpNoDelay(true);
    this.in = socket.getInputStream();
  }

  /** Calls a node from this address, and has spoken nothing but TLS. */
  static Stranger call(Node node, Key key, String from) throws IOException {
    Socket open = open(node, from, 0);
    try {
      return over(open, node, key);
    } catch (IOException refused) {
      open.close();
      throw refused;
    }
  }

  /** Calls a node from this address, and speaks no TLS. */
  static Stranger bare(Node node, String from) throws IOException {
    return new Stranger(Key.NOBODY, open(node, from, 0));
  }

  /** Goes on with an open socket, as the end that has called. */
  static Stranger over(Socket open, Node node, Key key) throws IOException {
    if (node.isPlain()) {
      return new Stranger(key, open);
    }
    open.setSoTimeout(PATIENCE_MILLIS);
    SSLSocket secure =
        (SSLSocket) key.tls().getSocketFactory().createSocket(open, "x", node.port(), true);
    secure.startHandshake();
    return new Stranger(key, secure);
  }

  /** Takes a call of the node. */
  static Stranger answer(ServerSocket listener, Node node, Key key) throws IOException {
    Socket open = listener.accept();
    if (node.isPlain()) {
      return new Stranger(key, open);
    }
    SSLSocket secure = (SSLSocket) key.tls().getSocketFactory().createSocket(open, null, true);
    secure.setUseClientMode(false);
    secure.setNeedClientAuth(true);
    secure.startHandshake();
    return new Stranger(key, secure);
  }

  /**
   * A bare socket from this address and port; its end is a reset, so that the port is free again.
   */
  static Socket open(Node node, String from, int port) throws IOException {
    Socket socket = new Socket();
    try {
      socket.setReceiveBufferSize(RECEIVED_BYTES);
      socket.setReuseAddress(true);
      socket.setSoLinger(true, 0);
      socket.bind(new InetSocketAddress(from, port));
      socket.connect(new InetSocketAddress(node.host(), node.port()), PATIENCE_MILLIS);
      return socket;
    } catch (IOException refused) {
      socket.close();
      throw refused;
    }
  }

  /** Calls, and shakes hands; fails if there is no place. */
  static Stranger join(Node node, Key key, String from) throws IOException {
    Stranger stranger = call(node, key, from);
    int verdict = stranger.shakeHands();
    if (verdict != ACCEPTED) {
      stranger.close();
      throw new AssertionError("an honest peer from " + from + " was refused with " + verdict);
    }
    return stranger;
  }

  /** Calls until there is a place, as an honest peer does; fails if that takes longer. */
  static Stranger insist(Node node, Key key, String from, long limitMillis) throws IOException {
    long start = System.nanoTime();
    while (true) {
      Stranger stranger = null;
      String end;
      try {
        stranger = call(node, key, from);
        int verdict = stranger.shakeHands();
        if (verdict == ACCEPTED) {
          return stranger;
        }
        end = "verdict " + verdict;
      } catch (SocketException | SSLException cutOff) { // another one came
        end = cutOff.toString();
      }
      if (stranger != null) {
        stranger.close();
      }
      long millis = (System.nanoTime() - start) / 1_000_000;
      Row.expect(
          millis < limitMillis, "an honest peer was kept out for %d ms, last by %s", millis, end);
      Row.pause(50);
    }
  }

  /** Says on, over the same connection, that it is somebody else. */
  Stranger as(Key other) throws IOException {
    return new Stranger(other, socket);
  }

  Key key() {
    return key;
  }

  Socket socket() {
    return socket;
  }

  /**
   * The whole handshake of the end that has called: {@link #ACCEPTED}, a code, or {@link #NO_WORD}.
   */
  int shakeHands() throws IOException {
    return shakeHands(NO_ADDRESS);
  }

  /** The same, with these frames after its response. */
  int shakeHandsWith(Frame... more) throws IOException {
    afterResponse = more;
    return shakeHands();
  }

  /** The handshake of an applicant, up to the node's invitation to apply. Returns whether that has come. */
  boolean awaitInvitationToApply() throws IOException {
    send(hello(NO_ADDRESS));
    Frame response = next();
    if (response == null || response.id() != Frame.CHALLENGE_RESPONSE) {
      return false;
    }
    Frame request = next();
    if (request == null || request.id() != Frame.CHALLENGE_REQUEST) {
      return false;
    }
    send(response(request));
    for (Frame frame = next(); frame != null; frame = next()) {
      Row.expect(
          frame.id() != Frame.VERDICT || code(frame) != ACCEPTED, "an applicant was admitted");
      if (frame.id() == Frame.ENROLMENT) {
        return true;
      }
    }
    return false;
  }

  /** Whether the node has sent its policy in the handshake. */
  boolean hasGotPolicy() {
    return hasGotPolicy;
  }

  /** The same, naming a port at which it listens. */
  int shakeHands(int port) throws IOException {
    return shakeHands(port, said -> said);
  }

  /** The same, where each of the two messages it says may become another one. */
  int shakeHands(int port, UnaryOperator<Frame> change) throws IOException {
    try {
      send(change.apply(hello(port)));
      Frame response = next();
      if (response == null || response.id() == Frame.DISCONNECT) {
        return verdict(response);
      }
      expect(Frame.CHALLENGE_RESPONSE, response);
      send(change.apply(response(expect(Frame.CHALLENGE_REQUEST, next()))));
      send(afterResponse);
      Frame last = next();
      hasGotPolicy = last != null && last.id() == Frame.POLICY;
      return verdict(hasGotPolicy ? next() : last);
    } catch (SocketException | SSLException cutOff) {
      return NO_WORD;
    }
  }

  /** The whole handshake of the end that was called. */
  void welcome(int port) throws IOException {
    send(response(expect(Frame.CHALLENGE_REQUEST, next())), hello(port));
    expect(Frame.CHALLENGE_RESPONSE, next());
    send(new Frame(Frame.VERDICT, new byte[1]));
  }

  /** Its ChallengeRequest. */
  Frame hello(int port) {
    return hello(port, ThreadLocalRandom.current().nextLong());
  }

  /** Its ChallengeRequest with this nonce. */
  Frame hello(int port, long nonce) {
    return Frame.of(
        Frame.CHALLENGE_REQUEST,
        body ->
            body.putInt(17).putShort((short) port).put((byte) 0).put(key.id()).putLong(nonce));
  }

  /** Its answer to a ChallengeRequest. */
  Frame response(Frame request) {
    long theirs = request.read().getLong(4 + 2 + 1 + 32);
    long mine = ThreadLocalRandom.current().nextLong();
    byte[] signed = ByteBuffer.allocate(16)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(theirs)
        .putLong(mine)
        .array();
    return Frame.of(
        Frame.CHALLENGE_RESPONSE,
        body -> body.put(key.genesis())
            .put(new byte[32])
            .put((byte) 1)
            .putInt(64)
            .put(key.sign(signed))
            .putLong(mine));
  }

  /** Says these in one write. */
  void send(Frame... frames) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Frame frame : frames) {
      all.writeBytes(frame.bytes());
    }
    write(all.toByteArray());
  }

  /** Writes bytes that may be anything. */
  void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  /** Says a message byte by byte. */
  void trickle(Frame frame) throws IOException {
    for (byte one : frame.bytes()) {
      socket.getOutputStream().write(one);
    }
  }

  /** What comes next, or null if that is the end, in peace or by a reset. */
  @Nullable
  Frame next() throws IOException {
    try {
      byte[] head = in.readNBytes(6);
      if (head.length < 6) {
        return null;
      }
      ByteBuffer read = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN);
      int length = read.getInt();
      return new Frame(read.getShort() & 0xffff, in.readNBytes(length - 2));
    } catch (SocketException | SSLException | EOFException reset) {
      return null;
    }
  }

  /** What comes next of this kind, passing over others; null at the end. */
  @Nullable
  Frame await(int id) throws IOException {
    Frame frame = next();
    while (frame != null && frame.id() != id) {
      frame = next();
    }
    return frame;
  }

  /** The code with which the node ends it, or {@link #NO_WORD}; however long that takes. */
  int awaitEnd() throws IOException {
    Frame frame = next();
    while (frame != null && frame.id() != Frame.DISCONNECT && frame.id() != Frame.VERDICT) {
      frame = next();
    }
    return frame == null ? NO_WORD : code(frame);
  }

  /** Whether it is answered. */
  boolean isHeard() throws IOException {
    long nonce = ThreadLocalRandom.current().nextLong();
    try {
      send(Frame.noncePing(nonce));
    } catch (SocketException | SSLException ended) {
      return false;
    }
    Frame pong = await(Frame.NONCE_PONG);
    while (pong != null && pong.read().getLong() != nonce) {
      pong = await(Frame.NONCE_PONG);
    }
    return pong != null;
  }

  /** Ends in the middle of whatever it does, from another thread. */
  void cut() {
    try {
      socket.close();
    } catch (IOException over) {
      // it is closed
    }
  }

  /** Ends without a word. */
  @Override
  public void close() throws IOException {
    socket.close();
  }

  static byte[] sha256(byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (byte[] part : parts) {
        digest.update(part);
      }
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  private static int verdict(@Nullable Frame frame) {
    if (frame == null) {
      return NO_WORD;
    }
    return frame.id() == Frame.DISCONNECT ? code(frame) : code(expect(Frame.VERDICT, frame));
  }

  /** Why a Disconnect or a Verdict refuses, or {@link #ACCEPTED}. */
  private static int code(Frame frame) {
    return frame.id() == Frame.VERDICT && frame.first() == 1 ? frame.body()[1] : frame.first();
  }

  static Frame expect(int id, @Nullable Frame frame) {
    if (frame == null || frame.id() != id) {
      throw new AssertionError(
          "message " + id + " was due, not " + (frame == null ? "the end" : frame.id()));
    }
    return frame;
  }
}
