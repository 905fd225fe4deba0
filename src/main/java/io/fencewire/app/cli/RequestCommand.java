package io.fencewire.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.api.Codec;
import io.fencewire.api.DialException;
import io.fencewire.api.DirectRequestOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.Work;
import io.fencewire.app.admin.MemberLookup;
import io.fencewire.bus.JsonMapper;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.options.MemberOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Transport;
import io.fencewire.policy.Invitation;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.server.ServerOptions;
import io.fencewire.service.members.MembershipStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.text.Normalizer;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire request}: sends a request to a node and prints the reply. */
@Command(
    name = "request",
    description = {
      "Sends a request to a node and prints the reply. The body is TEXT or standard input, up to 128 KiB. With an ADDRESS, no running node is needed. With --peer, a running node finds the route, or a temporary node if --bootstrap or --lan is given. With --topic, any node that handles the topic replies. With --json it also shows the reply's headers.",
      "For --peer and --topic, --invitation starts a temporary node too. So does FENCEWIRE_NETWORK_INVITATION, unless you name a running node, as with --admin or --data."
    },
    customSynopsis = {
      "fencewire request [OPTIONS] ADDRESS TOPIC [TEXT]",
      "       fencewire request [OPTIONS] --peer WHO TOPIC [TEXT]",
      "       fencewire request --peer WHO --bootstrap ADDRESS TOPIC [TEXT]",
      "       fencewire request [OPTIONS] --topic TOPIC [--bootstrap ADDRESS] [TEXT]"
    },
    preprocessor = HeaderMixin.ShortFormExpander.class,
    mixinStandardHelpOptions = true)
public final class RequestCommand implements Callable<Integer> {
  /** What a running node needs beyond the time that the peer has. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  @Mixin
  private final AdminPortMixin admin;

  @Mixin
  private final HeaderMixin headers = new HeaderMixin();

  @Mixin
  private final DialMixin dial = new DialMixin();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ADDRESS",
      parameterConsumer = RawArgumentConsumer.class,
      description =
          "Where the node listens: ip:port, [ipv6]:port, name:port or a wss:// URL; not with --peer"
              + " or --topic.")
  private @Nullable String first;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TOPIC",
      parameterConsumer = RawArgumentConsumer.class,
      description = "The topic, 1 to 255 bytes long.")
  private @Nullable String second;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "TEXT",
      parameterConsumer = RawArgumentConsumer.class,
      description = "The request body, sent as UTF-8. Default: standard input.")
  private @Nullable String third;

  @Option(
      names = "--peer",
      paramLabel = "WHO",
      description =
          "The member's name or the identity of the node, anywhere in the network. A running node also "
              + "accepts the first 8 digits of a current or former peer.")
  private @Nullable String peer;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "Send the request to any node that handles this topic.")
  private @Nullable String topic;

  @Option(
      names = "--bootstrap",
      paramLabel = "ADDRESS",
      description = "The address of any node of the network; then no running node is needed.")
  private @Nullable DialTarget bootstrap;

  @Option(
      names = "--no-deadline",
      description = "With the name of a member: let its handler start also after --timeout.")
  private boolean noDeadline;

  @Option(
      names = "--with-deadline",
      description = "With an identity or an ADDRESS: let no handler start after --timeout.")
  private boolean withDeadline;

  @Option(names = "--lan", description = TemporaryNode.LAN_DESCRIPTION)
  private boolean lan;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description =
          "A key file from 'fencewire keygen', so that the temporary node has the same identity each time. Default: a temporary key.")
  private @Nullable Path key;

  @Option(
      names = "--network-name",
      paramLabel = "NAME",
      description = "The network.name of the node. Default: fencewire.")
  private String name = "fencewire";

  @Option(
      names = MembershipOptions.OPTION,
      paramLabel = "TEXT|FILE",
      description = MembershipOptions.DESCRIPTION + " Then --bootstrap is optional.")
  private @Nullable Invitation invitation;

  @Option(
      names = "--transport",
      paramLabel = "tls|plain",
      description = "The transport of the node. Default: tls.")
  private @Nullable Transport transport;

  RequestCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    if (noDeadline) {
      mustBeLeftOut("--no-deadline", "--with-deadline");
    }
    if (topic != null) {
      print(askAny(topic));
      return 0;
    }
    if (first == null) {
      throw new IllegalArgumentException(
          "Missing required parameter: '" + (peer == null ? "ADDRESS" : "TOPIC") + "'");
    }
    if (peer == null) {
      if (second == null) {
        throw new IllegalArgumentException("Missing required parameter: 'TOPIC'");
      }
      mustBeLeftOut(
          "an ADDRESS",
          "--bootstrap",
          "--lan",
          "--admin",
          AdminTrustStore.OPTION,
          AdminToken.OPTION,
          "--data",
          "--node");
      DialTarget address = DialTarget.parse(first);
      print(askFromHere(address, null, second, request(third)));
      return 0;
    }
    if (third != null) {
      throw new IllegalArgumentException("--peer replaces ADDRESS: only TOPIC and TEXT may follow");
    }
    if (usesRunningNode()) {
      mustNotConfigureOwnNode("--peer without --bootstrap");
      print(askByRunningNode(peer, first, request(second)));
    } else {
      mustNotNameRunningNode();
      // An open network has no names, so a wrong identity is refused before any dial.
      String wanted = membership().isPrivate() ? peer : PeerId.parse(peer).toString();
      print(askFromHere(bootstrap, wanted, first, request(second)));
    }
    return 0;
  }

  private JsonObject askAny(String wanted) throws IOException {
    if (second != null) {
      throw new IllegalArgumentException("--topic names the topic: only TEXT may follow");
    }
    mustBeLeftOut("--topic", "--peer", "--no-deadline", "--with-deadline");
    Envelope<Buffer> request = request(first);
    if (usesRunningNode()) {
      mustNotConfigureOwnNode("--topic without --bootstrap");
      return askByRunningNode(null, wanted, request);
    }
    mustNotNameRunningNode();
    PeerRequestOptions how = new PeerRequestOptions().setTimeout(admin.timeout());
    return fromHere(bootstrap, (own, there) -> own.requestWithHeaders(wanted, request, how));
  }

  private MembershipOptions membership() {
    return MembershipOptions.of(invitation, key, admin.environment());
  }

  /** The variable may be that of a running member, whose admin port always has a token. */
  private boolean usesRunningNode() {
    return bootstrap == null
        && !lan
        && invitation == null
        && ((key == null && admin.isConfigured()) || !membership().isPrivate());
  }

  private void mustNotNameRunningNode() {
    if (lan) {
      mustBeLeftOut("--lan", "--bootstrap");
    }
    mustBeLeftOut(
        lan
            ? "--lan"
            : bootstrap != null
                ? "--bootstrap"
                : invitation != null ? MembershipOptions.OPTION : "--key-file",
        "--admin",
        AdminTrustStore.OPTION,
        AdminToken.OPTION,
        "--data",
        "--node");
  }

  private void mustNotConfigureOwnNode(String beside) {
    mustBeLeftOut(
        beside, "--key-file", "--network-name", "--transport", DialMixin.PROXY, DialMixin.CA_FILE);
  }

  private void mustBeLeftOut(String beside, String... options) {
    List<String> inVain = admin.given(options);
    if (!inVain.isEmpty()) {
      throw new IllegalArgumentException(String.join(", ", inVain)
          + (inVain.size() == 1 ? " has" : " have") + " no effect beside " + beside
          + (inVain.contains(AdminTrustStore.OPTION)
              ? "; leave it out, or for a wss:// URL use " + DialMixin.CA_FILE
              : "; leave it out"));
    }
  }

  private JsonObject askByRunningNode(@Nullable String who, String about, Envelope<Buffer> request)
      throws IOException {
    AdminClient client = admin.client(GRACE);
    JsonObject question = headers
        .addTo(new JsonObject())
        .put("topic", about)
        .put("body", Base64.getEncoder().encodeToString(request.value().getBytes()))
        .put("seconds", admin.timeout().plusMillis(999).toSeconds());
    if (who != null && isMember(client, who)) {
      question.put("member", who);
    } else if (who != null) {
      question.put("peer", client.identity(who));
    }
    // Without a flag, the node's default applies.
    return client.post(
        "/request", noDeadline || withDeadline ? question.put("deadline", withDeadline) : question);
  }

  /** A name may look like the first digits of an identity. Then the policy decides, which lists no enrolled name. */
  private static boolean isMember(AdminClient client, String who) throws IOException {
    if (who.contains("/")) {
      return true;
    }
    return !MemberLookup.isIdentity(who)
        && client.get("/members").getJsonArray("members").stream()
            .anyMatch(member -> ((JsonObject) member)
                .getString("name")
                .equals(Normalizer.normalize(who.strip(), Normalizer.Form.NFC)));
  }

  /** Asks this peer, or if none is named the node at the address. */
  private JsonObject askFromHere(
      @Nullable DialTarget target, @Nullable String wanted, String about, Envelope<Buffer> request)
      throws IOException {
    return fromHere(target, (own, there) -> {
      DirectRequestOptions how = new DirectRequestOptions().setTimeout(admin.timeout());
      if (noDeadline || withDeadline) {
        how.setDeadline(withDeadline);
      }
      Work<Envelope<Buffer>, Envelope<Buffer>> work =
          own.topic(about).withHeaders().answeredWithHeaders(Codec.of(body -> body, body -> body));
      return wanted == null
          ? work.requestPeer(there, request, how)
          : MemberLookup.isIdentity(wanted)
              ? work.requestPeer(PeerId.parse(wanted), request, how)
              : work.requestMember(wanted, request, how);
    });
  }

  /** Without a target it dials the bootstrap addresses of the private network. */
  private JsonObject fromHere(
      @Nullable DialTarget target,
      BiFunction<PeerNetwork, PeerId, Future<Envelope<Buffer>>> question)
      throws IOException {
    JsonObject network = new JsonObject().put("protocol", "fencewire").put("name", name);
    ServerOptions options = NodeOptions.of(
            dial.settings(CrawlerNode.configuration(network, transport), admin.environment()))
        .server();
    SigningIdentity identity = TemporaryNode.identity(key, Ed25519Identity.KEY_FORM);
    MembershipOptions membership = membership();
    MembershipStore store =
        membership.open(identity, admin.given("--network-name").isEmpty() ? null : name, transport);
    try (TemporaryNode node = new TemporaryNode(
        options,
        identity,
        membership.isPrivate() ? membership.member() : MemberOptions.NONE,
        lan)) {
      PeerId there = lan
          ? node.joinLan(admin.timeout())
          : store == null
              ? connect(node, Objects.requireNonNull(target))
              : node.connectAny(target == null ? store.bootstrap() : List.of(target));

      Envelope<Buffer> reply = node.awaitReply(own -> question.apply(own, there));
      return JsonMapper.withHeaders(
          JsonMapper.withBody(new JsonObject(), reply.value().getBytes()), reply.headers());
    }
  }

  private PeerId connect(TemporaryNode node, DialTarget target) throws IOException {
    try {
      return node.connect(target);
    } catch (IOException problem) {
      throw problem.getCause() instanceof DialException failed
              && failed.reason() == CloseReason.OTHER_NETWORK
          ? new IOException(
              problem.getMessage() + "; a network with members needs " + MembershipOptions.OPTION
                  + "; --network-name is "
                  + InvisibleCharacters.quoted(name),
              problem)
          : problem;
    }
  }

  private Envelope<Buffer> request(@Nullable String text) throws IOException {
    return headers.wrap(Buffer.buffer(
        text == null
            ? System.in.readNBytes(WireLimits.PRIVATE_BODY_MAX + 1)
            : text.getBytes(UTF_8)));
  }

  /** Prints a text with a line end, and other bytes as they are. */
  private void print(JsonObject reply) {
    if (admin.json()) {
      admin.print(reply, JsonObject::encode);
      return;
    }
    Buffer answer = Buffer.buffer(JsonMapper.bytes(reply.getString("body")));
    PrintWriter out = admin.line().getOut();
    String read = answer.toString(UTF_8);
    if (!Buffer.buffer(read.getBytes(UTF_8)).equals(answer)) {
      System.out.writeBytes(answer.getBytes());
      System.out.flush();
      return;
    }
    out.print(TerminalInfo.isTerminal() ? TerminalFormat.lines(read) : read);
    if (!read.endsWith("\n")) {
      out.println();
    }
    out.flush();
  }
}
