package io.fencewire.storage.copy;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.copy.StoreCopy.Route;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code copies.state}: what other nodes have acknowledged. docs/internals/formats.md has its layout.
 */
public final class CopyFile {
  /** Its name in the directory. */
  public static final String NAME = "copies.state";

  private static final String MAGIC = "fwcopies";

  final Collection<OwnLogCopies> logs;

  /** For each topic, the number of lost files whose messages are not known. */
  final Map<String, Long> fileLosses;

  private final boolean hasFacts;

  CopyFile(Collection<OwnLogCopies> logs, Map<String, Long> fileLosses) {
    this(logs, fileLosses, true);
  }

  private CopyFile(Collection<OwnLogCopies> logs, Map<String, Long> fileLosses, boolean hasFacts) {
    this.logs = logs;
    this.fileLosses = fileLosses;
    this.hasFacts = hasFacts;
  }

  /** False if the file ends before the facts. */
  public boolean hasFacts() {
    return hasFacts;
  }

  /** Encodes a file that has lacked the facts, or was missing, with the holders of each own file's content. */
  public static byte[] withFiles(
      @Nullable CopyFile saved, Map<MessageId, Set<PeerId>> holders, Map<String, Long> losses) {
    Map<LogId, OwnLogCopies> logs = new LinkedHashMap<>();
    if (saved != null) {
      saved.logs.forEach(log -> logs.put(log.id, log));
    }
    holders.forEach((message, peers) -> {
      OwnLogCopies log = logs.get(message.log());
      long number = message.number();
      if (log != null) {
        log.files.add(number, number);
        log.copies.forEach((peer, copy) -> {
          if (peers.contains(peer)) {
            copy.content.add(number, number);
          } else { // the outbox may have released the message for a node without the content
            copy.relied.remove(number, number);
          }
        });
      }
    });
    return new CopyFile(logs.values(), losses).encode();
  }

  /** Older releases read only the first parts, and expect verdicts in them. */
  byte[] encode() {
    ByteWriter out = StateFileCodec.begin(MAGIC).u32(logs.size());
    for (OwnLogCopies log : logs) {
      out.log(log.id);
      TopicMessage.encode(log.topic, out);
      out.u64(log.lastBatch);
      write(out, log.tracked);
      write(out, log.abandoned);
      out.u32(log.copies.size());
      log.copies.forEach((peer, copy) -> {
        out.bytes(peer.toBytes()).u64(copy.store);
        out.u8((log.isInOutbox() ? !copy.relied.isEmpty() : CopyPolicy.counts(log, copy)) ? 1 : 0)
            .u8(copy.wasNamed ? 1 : 0);
        write(out, copy.received);
        write(out, copy.fsynced);
      });
    }
    logs.forEach(log -> write(out, log.lost));
    for (OwnLogCopies log : logs) {
      HubRole role = log.named.role();
      out.u8(role == null ? 0 : 1);
      if (role != null) {
        TopicMessage.encode(role.name(), out);
      }
    }
    logs.forEach(log -> out.u8(log.isInOutbox() ? 1 : 0));
    logs.forEach(log -> log.copies
        .values()
        .forEach(copy ->
            write(out, log.isInOutbox() ? copy.fsynced.minus(copy.relied) : new RangeSet())));
    writeFacts(out);
    return StateFileCodec.finish(out);
  }

  private void writeFacts(ByteWriter out) {
    for (OwnLogCopies log : logs) {
      write(out, log.files);
      write(out, log.handled);
      for (StoreCopy copy : log.copies.values()) {
        out.constant(copy.route).u8(copy.keepsTopic ? 1 : 0);
        write(out, copy.fsynced.minus(copy.kept));
        write(out, copy.content);
      }
    }
    out.u32(fileLosses.size());
    fileLosses.forEach((topic, count) -> {
      TopicMessage.encode(topic, out);
      out.u64(count);
    });
  }

  private static void write(ByteWriter out, RangeSet numbers) {
    out.u32(numbers.rangeCount());
    numbers.all().forEach((from, to) -> out.u64(from).u64(to));
  }

  /** The entries of a later part replace those of an earlier one. */
  static CopyFile decode(List<byte[]> parts, Function<String, NamedReplicas> roles)
      throws WireException {
    Map<LogId, OwnLogCopies> all = new LinkedHashMap<>();
    Map<String, Long> fileLosses = Map.of();
    for (byte[] part : parts) {
      CopyFile some = decode(part, roles);
      some.logs.forEach(log -> all.put(log.id, log));
      fileLosses = some.fileLosses;
    }
    return new CopyFile(all.values(), fileLosses);
  }

  /** Knows the roles only by their names. */
  public static CopyFile decode(byte[] file) throws WireException {
    return decode(file, role -> new NamedReplicas(new HubRole(role)));
  }

  /** {@code roles} returns the replicas that have a role. */
  static CopyFile decode(byte[] file, Function<String, NamedReplicas> roles) throws WireException {
    ByteReader in = StateFileCodec.open(file, MAGIC);
    List<OwnLogCopies> logs = new ArrayList<>();
    for (long left = in.u32("logs"); left > 0; left--) {
      logs.add(readLog(in));
    }
    for (OwnLogCopies log : ifMore(in, logs)) {
      log.lost.addAll(read(in));
    }
    for (OwnLogCopies log : ifMore(in, logs)) {
      log.named = in.flag("role") ? roles.apply(TopicMessage.decode(in)) : log.named;
    }
    for (OwnLogCopies log : ifMore(in, logs)) {
      log.protection =
          in.flag("outbox") ? CopyPolicy.Protection.OUTBOX : CopyPolicy.Protection.NONE;
    }
    for (OwnLogCopies log : ifMore(in, logs)) {
      for (StoreCopy copy : log.copies.values()) {
        RangeSet provisional = read(in);
        boolean wasHub = log.isInOutbox() && copy.keepsTopic;
        if (wasHub) {
          copy.relied.addAll(copy.fsynced.minus(provisional));
          copy.kept.addAll(copy.relied);
          copy.route = Route.HUB_ROLE;
          copy.keepsTopic = provisional.isEmpty();
        }
      }
    }
    boolean hasFacts = in.remaining() > 0;
    return new CopyFile(logs, hasFacts ? readFacts(in, logs) : Map.of(), hasFacts);
  }

  /** Each release has added a part at the end. */
  private static List<OwnLogCopies> ifMore(ByteReader in, List<OwnLogCopies> logs) {
    return in.remaining() > 0 ? logs : List.of();
  }

  private static OwnLogCopies readLog(ByteReader in) throws WireException {
    OwnLogCopies log = new OwnLogCopies(in.log(), TopicMessage.decode(in));
    log.lastBatch = number(in);
    log.tracked.addAll(read(in));
    log.abandoned.addAll(read(in));
    for (long peers = in.u32("copies"); peers > 0; peers--) {
      PeerId peer = PeerId.of(in.array(PeerId.SIZE, "identity"));
      StoreCopy copy = new StoreCopy(in.u64("store"));
      copy.keepsTopic = in.flag("retained");
      copy.wasNamed = in.flag("named");
      copy.received.addAll(read(in));
      copy.fsynced.addAll(read(in));
      log.copies.put(peer, copy);
    }
    return log;
  }

  private static Map<String, Long> readFacts(ByteReader in, List<OwnLogCopies> logs)
      throws WireException {
    for (OwnLogCopies log : logs) {
      log.files.addAll(read(in));
      log.handled.addAll(read(in));
      for (StoreCopy copy : log.copies.values()) {
        copy.route = in.constant(Route.values(), "route");
        copy.keepsTopic = in.flag("keeps the topic");
        copy.kept.addAll(copy.fsynced);
        copy.kept.removeAll(read(in));
        copy.content.addAll(read(in));
      }
    }
    Map<String, Long> losses = new LinkedHashMap<>();
    for (long left = in.u32("topics"); left > 0; left--) {
      losses.put(TopicMessage.decode(in), number(in));
    }
    return losses;
  }

  private static RangeSet read(ByteReader in) throws WireException {
    RangeSet numbers = new RangeSet();
    for (long left = in.u32("ranges"); left > 0; left--) {
      long from = number(in);
      long to = number(in);
      if (from <= numbers.last() || to < from) {
        throw new WireException("its ranges are not ascending");
      }
      numbers.add(from, to);
    }
    return numbers;
  }

  private static long number(ByteReader in) throws WireException {
    long number = in.u64("number");
    if (number < 0 || number > LogRange.NUMBER_MAX) {
      throw new WireException("the number " + number + " is out of range");
    }
    return number;
  }
}
