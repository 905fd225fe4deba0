package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a member has seen of a peer, over all their connections. The owner learns from it whom to ask.
 *
 * @param isHub whether it has forwarded for others, as a full node or a gateway
 * @param hasRejoined whether it has shown certificates of several invitations
 * @param topics all that it has wanted while it had the right to read them; null if unknown
 */
public record NodeProfile(
    PeerId identity,
    boolean isHub,
    boolean hasRejoined,
    @Nullable TopicFilter topics) {
  private static final int TOPIC_BYTES_MAX = 1_024;

  /** That of a peer with this filter, which is null for a full node. */
  public static NodeProfile of(PeerId node, @Nullable TopicFilter wanted, ReadScope scope) {
    boolean isGateway = wanted != null && (wanted.isOfGateway() || wanted.isOfSite());
    TopicFilter taken = scope.cut(wanted == null || isGateway ? TopicFilter.ALL : wanted);
    return new NodeProfile(
        node,
        isGateway || (wanted == null && scope.isAll()),
        false,
        summarize(taken.topics(), taken.prefixes()));
  }

  /** What both say. A node keeps its messages when it stops wanting a topic, so nothing is forgotten. */
  public NodeProfile plus(NodeProfile other) {
    return new NodeProfile(
        identity,
        isHub || other.isHub,
        hasRejoined || other.hasRejoined,
        topics == null
            ? other.topics
            : other.topics == null ? topics : union(topics, other.topics));
  }

  /** A short filter that covers both. */
  public static TopicFilter union(TopicFilter one, TopicFilter other) {
    return one.covers(other)
        ? one
        : summarize(
            Stream.concat(one.topics().stream(), other.topics().stream()).toList(),
            Stream.concat(one.prefixes().stream(), other.prefixes().stream()).toList());
  }

  /** A short filter that covers all these. Names are cut to prefixes until they fit. */
  public static TopicFilter summarize(Collection<String> topics, Collection<String> prefixes) {
    List<String> names = topics.stream()
        .filter(one -> !one.startsWith(TopicMessage.OF_NODES))
        .distinct()
        .toList();
    List<String> stems = prefixes.stream().distinct().toList();
    for (int length = 64; !fits(names, stems); length /= 2) {
      int max = length;
      stems = Stream.concat(names.stream(), stems.stream())
          .map(one -> one.substring(
              0, one.offsetByCodePoints(0, Math.min(max, one.codePointCount(0, one.length())))))
          .distinct()
          .toList();
      names = List.of();
    }
    return new TopicFilter(names, stems);
  }

  private static boolean fits(List<String> names, List<String> stems) {
    return stems.size() <= TopicFilter.PREFIXES_MAX
        && Stream.concat(names.stream(), stems.stream())
                .mapToLong(one -> 1 + one.getBytes(StandardCharsets.UTF_8).length)
                .sum()
            <= TOPIC_BYTES_MAX;
  }

  /** Writes the identity, three flags and the topics. */
  public void encode(ByteWriter out) {
    out.bytes(identity.toBytes())
        .u8(isHub ? 1 : 0)
        .u8(hasRejoined ? 1 : 0)
        .u8(topics == null ? 0 : 1);
    if (topics != null) {
      topics.encode(out);
    }
  }

  /** Reads what {@link #encode} has written. */
  public static NodeProfile decode(ByteReader in) throws WireException {
    NodeProfile read = new NodeProfile(
        PolicyCodec.key(in),
        in.flag("hub"),
        in.flag("rejoined"),
        in.flag("topics") ? TopicFilter.decode(in) : null);
    if (read.topics != null && !fits(read.topics.topics(), read.topics.prefixes())) {
      throw new WireException("a node's topics exceed " + TOPIC_BYTES_MAX + " bytes");
    }
    return read;
  }
}
