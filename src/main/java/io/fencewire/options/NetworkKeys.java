package io.fencewire.options;

import static io.fencewire.options.OptionType.choice;
import static io.fencewire.options.OptionType.integer;
import static io.fencewire.options.OptionType.text;

import io.fencewire.common.EnumNames;
import io.fencewire.common.TextFileDecoder;
import io.fencewire.gossip.GossipOptions.Carry;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.Transport;
import io.fencewire.policy.EnrolmentApplication;
import io.fencewire.policy.EnrolmentCode;
import io.fencewire.policy.EnrolmentSettings;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.protocol.handshake.HandshakeKind;
import io.fencewire.protocol.handshake.NetworkParameters;
import io.fencewire.protocol.identity.aleo.AleoNetwork;
import io.fencewire.protocol.identity.aleo.EncodingException;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.server.ServerOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The keys that select a node's network; listed by {@link OptionKeys}. */
final class NetworkKeys {
  static final String NAME_DEFAULT = "fencewire";
  /** Twice the digits of 345 bytes, with room for line ends and spaces. */
  private static final int BEGIN_MAX = 8 * AleoNetwork.BLOCK_SIZE;

  private static final Pattern HEX = Pattern.compile("([0-9a-fA-F]{2})+");

  static final OptionKey<NetworkProfile> PROTOCOL = OptionKey.of(
      "network.protocol",
      choice(NetworkProfile.class),
      NetworkProfile.FENCEWIRE,
      "`fencewire` for open and private networks alike, or an Aleo network: `aleo-mainnet`, `aleo-testnet` or `aleo-devnet`");
  static final OptionKey<String> NAME = OptionKey.of(
      "network.name",
      text("a string of 1 to 255 characters", ".{1,255}"),
      NAME_DEFAULT,
      "the network's name; peers with another are refused");
  static final OptionKey<String> INVITATION = new OptionKey<>(
      "network.invitation",
      OptionType.invitation(),
      all -> "",
      "none",
      "the secret invitation to a private network, needed once. An empty one is refused. Line breaks and quotes are ignored; `config` shows `***`");

  static final OptionKey<String> FOLDER = new OptionKey<>(
      "network.folder",
      OptionType.fileOrNone(),
      all -> "",
      "beside the key",
      "where a member stores its certificate and the policy, such as `fencewire.key.network`. If that directory is empty, the node needs an invitation to start");

  static final OptionKey<String> ENROL_CODE = new OptionKey<>(
      "network.enrolCode",
      OptionType.secret(
          "a code, as 'fencewire codes' prints it",
          text -> EnrolmentCode.parse(text).encode()),
      all -> "",
      "none",
      "the one-time code with which this node gets its name from an enroller. `network.invitation` is then that of the factory image");
  static final OptionKey<List<String>> ENROLLERS = OptionKey.of(
      "network.enrollers",
      OptionType.list(
          "the names of enrollers", text -> PolicyEditor.name("the enroller's name", text)),
      List.of(),
      "the enrollers whose callbacks may give this node its name. It applies to the first that works");
  static final OptionKey<String> ENROL_DATA = OptionKey.of(
      "network.enrolData",
      text("a text", "(?s).*"),
      "",
      "what that callback gets, such as a serial number; at most 2,048 bytes. Gateways and hubs can read it");
  static final OptionKey<String> ENROLLER_KEY = new OptionKey<>(
      "network.enrollerKey",
      OptionType.secret(
          "an enroller's key, as 'enroller add' prints it",
          text -> Invitation.parse(text, Invitation.Kind.ENROLLER_KEY)
              .encode(Invitation.Kind.ENROLLER_KEY)),
      all -> "",
      "none",
      "the secret key of the enroller that this node runs. Its ledger is in `storage.directory`. Give one key to one node only");

  static final OptionKey<String> GENESIS = new OptionKey<>(
      "network.genesis",
      text("a file with the first block, or its first 345 bytes in hexadecimal", "[^\0]*"),
      all -> "",
      "none",
      "the first block of an `aleo-devnet`: a file such as `block.genesis`, or its first 345 bytes in hexadecimal; for a prover its header of 280 bytes is enough");
  static final OptionKey<NodeKind> NODE_TYPE = OptionKey.of(
      "network.nodeType",
      choice(NodeKind.class),
      NodeKind.CLIENT,
      "the announced type in an Aleo network: `client` or `prover`");

  static final OptionKey<HandshakeKind> HANDSHAKE = OptionKey.of(
      "network.handshake",
      choice(HandshakeKind.class),
      HandshakeKind.CHALLENGE,
      "the outbound handshake in an Aleo network: `challenge`, or `noise`. The node accepts both");

  static final OptionKey<Integer> MESSAGE_VERSION = new OptionKey<>(
      "network.messageVersion",
      integer(AleoNetwork.VERSION, AleoNetwork.VERSION_NEXT),
      all -> announced(all.get(PROTOCOL)),
      "what snarkOS announces there",
      "the announced version in an Aleo network: `33` or `34`");

  private NetworkKeys() {}

  /** What a node can say it is. */
  enum NodeKind {
    CLIENT(NodeType.CLIENT),
    PROVER(NodeType.PROVER);

    private final NodeType type;

    NodeKind(NodeType type) {
      this.type = type;
    }

    @Override
    public String toString() {
      return EnumNames.of(this);
    }
  }

  static List<OptionKey<?>> all() {
    return List.of(
        PROTOCOL,
        NAME,
        INVITATION,
        FOLDER,
        ENROL_CODE,
        ENROLLERS,
        ENROL_DATA,
        ENROLLER_KEY,
        GENESIS,
        NODE_TYPE,
        HANDSHAKE,
        MESSAGE_VERSION);
  }

  /** How the node joins a private network. */
  static MemberOptions member(NodeSettings all) {
    String text = all.get(INVITATION);
    Invitation invitation =
        text.isEmpty() ? null : Invitation.parse(text, Invitation.Kind.INVITATION);
    if (invitation != null
        && !all.get(NAME).equals(NAME_DEFAULT)
        && !all.get(NAME).equals(invitation.network().name())) {
      throw all.wrong(
          NAME, all.get(NAME), "network.invitation is for the network " + invitation.network());
    }
    return new MemberOptions(
        invitation, all.get(FOLDER).isEmpty() ? null : Path.of(all.get(FOLDER)), enrolment(all));
  }

  private static EnrolmentSettings enrolment(NodeSettings all) {
    byte[] data = all.get(ENROL_DATA).getBytes(StandardCharsets.UTF_8);
    if (data.length > EnrolmentApplication.DATA_BYTES_MAX) {
      throw all.wrong(
          ENROL_DATA,
          data.length + " bytes",
          "the limit is " + EnrolmentApplication.DATA_BYTES_MAX);
    }
    return new EnrolmentSettings(
        all.get(ENROL_CODE).isEmpty() ? null : EnrolmentCode.parse(all.get(ENROL_CODE)),
        all.get(ENROLLERS),
        Bytes.wrap(data),
        all.get(ENROLLER_KEY).isEmpty()
            ? null
            : Invitation.parse(all.get(ENROLLER_KEY), Invitation.Kind.ENROLLER_KEY));
  }

  /** Whether the peers are snarkOS's. */
  static boolean isAleo(NodeSettings all) {
    return all.get(PROTOCOL).isAleo();
  }

  /** These options for the network that is meant. */
  static ServerOptions in(NodeSettings all, ServerOptions server) {
    NetworkProfile chosen = all.get(PROTOCOL);
    if (!chosen.isAleo()) {
      mustBeLeftOut(all, GENESIS, "", "only network.protocol = aleo-devnet has it");
      String why = "it has no effect unless network.protocol is one of snarkOS's networks";
      mustBeLeftOut(all, NODE_TYPE, NodeKind.CLIENT, why);
      mustBeLeftOut(all, HANDSHAKE, HandshakeKind.CHALLENGE, why);
      mustBeLeftOut(all, MESSAGE_VERSION, announced(chosen), why);
      NetworkParameters network = NetworkParameters.ofPrivate(all.get(NAME));
      return server.withProfile(
          OptionKeys.isEdge(all) ? network.asEdge() : network, NodeType.CLIENT);
    }
    mustBeLeftOut(
        all, OptionKeys.DISCOVERY_LAN, false, "the nodes of an Aleo network send no beacons");
    mustBeLeftOut(all, OptionKeys.DISCOVERY_DIRECT, false, "an Aleo network has no relays");
    mustBeLeftOut(all, OptionKeys.GOSSIP_GATEWAY, false, "an Aleo network has no edge nodes");
    mustBeLeftOut(all, OptionKeys.PEERS_PREFER_GATEWAY, false, "an Aleo network has no gateways");
    mustBeLeftOut(
        all, OptionKeys.GOSSIP_EDGE, Carry.ALL, "the nodes of an Aleo network send every topic");
    mustSuit(all, server, chosen);
    NodeType type = all.get(NODE_TYPE).type;
    AleoNetwork network = network(all, chosen);
    if (type != NodeType.PROVER && network.firstBlock() == null) {
      throw all.wrong(
          GENESIS,
          all.get(GENESIS),
          "this is only the header, and a client also needs the hash of the genesis "
              + "block; give the first 345 bytes of that block");
    }
    NetworkParameters profile = NetworkParameters.ofAleo(chosen.toString(), network);
    return server.withProfile(
        profile.beginning(all.get(HANDSHAKE)).announcing(all.get(MESSAGE_VERSION)), type);
  }

  private static int announced(NetworkProfile chosen) {
    AleoNetwork known = chosen.network();
    return known != null
        ? known.version()
        : chosen == NetworkProfile.ALEO_DEVNET ? AleoNetwork.VERSION_NEXT : AleoNetwork.VERSION;
  }

  private static void mustSuit(NodeSettings all, ServerOptions server, NetworkProfile chosen) {
    mustBeLeftOut(all, NAME, NAME_DEFAULT, "it has no effect with network.protocol = " + chosen);
    if (server.transport() == Transport.TLS) {
      throw all.wrong(
          OptionKeys.LISTEN_TRANSPORT,
          "tls",
          "with network.protocol = " + chosen
              + " it must be plain, because snarkOS peers do not support TLS");
    }
    if (server.loops() > 1) {
      throw all.wrong(
          OptionKeys.SERVER_LOOPS,
          server.loops(),
          "with network.protocol = " + chosen
              + " it must be 1, so that all dials of an address are counted in one place");
    }
  }

  private static AleoNetwork network(NodeSettings all, NetworkProfile chosen) {
    String genesis = all.get(GENESIS);
    if (chosen != NetworkProfile.ALEO_DEVNET) {
      mustBeLeftOut(
          all, GENESIS, "", "only network.protocol = aleo-devnet has it, " + chosen + " is known");
      return Objects.requireNonNull(chosen.network(), "only a devnet is unknown");
    }
    try {
      Bytes digits = hexadecimal(genesis);
      return AleoNetwork.withGenesis(digits == null ? begin(genesis) : digits);
    } catch (EncodingException | IOException e) {
      throw all.wrong(
          GENESIS,
          genesis,
          "give a file with the devnet's genesis block, or its first 345 bytes in "
              + "hexadecimal: " + problem(e));
    }
  }

  private static Bytes begin(String file) throws IOException {
    if (file.isEmpty()) {
      throw new IOException("none was given");
    }
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      byte[] content = in.readNBytes(BEGIN_MAX);
      Bytes digits = hexadecimal(decoded(content));
      return digits == null
          ? Bytes.wrap(content).slice(0, Math.min(content.length, AleoNetwork.BLOCK_SIZE))
          : digits;
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException("it can't be read: " + e, e);
    }
  }

  private static String decoded(byte[] content) {
    try {
      return TextFileDecoder.of(content);
    } catch (IllegalArgumentException block) {
      return "";
    }
  }

  /** What xxd and people write, with line ends and spaces; null if it is something else. */
  private static @Nullable Bytes hexadecimal(String text) {
    String digits = text.replaceAll("^\\s*0x|\\s", "");
    String begin = digits.substring(0, Math.min(digits.length(), 2 * AleoNetwork.BLOCK_SIZE));
    return HEX.matcher(begin).matches() ? Bytes.parse(begin) : null;
  }

  private static @Nullable String problem(Exception e) {
    return e.getMessage();
  }

  private static <T> void mustBeLeftOut(
      NodeSettings all, OptionKey<T> key, T otherwise, String why) {
    if (!all.get(key).equals(otherwise)) {
      throw all.wrong(key, why);
    }
  }
}
