package io.fencewire.storage.copy;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * The file {@code copies.state}: what other nodes have acknowledged. docs/internals/formats.md has its
 * layout.
 */
public final class CopyFile {
  /** Its name in the directory. */
  public static final String NAME = "copies.state";

  private static final String MAGIC = "fwcopies";

  private CopyFile() {}

  static byte[] encode(Collection<OwnLogCopies> logs) {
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
        out.u8(copy.isRetained ? 1 : 0).u8(copy.wasNamed ? 1 : 0);
        write(out, copy.received);
        write(out, copy.fsynced);
      });
    }
    boolean hasOutbox = logs.stream().anyMatch(log -> log.isInOutbox);
    boolean hasRoles = hasOutbox || logs.stream().anyMatch(log -> log.named.role() != null);
    if (hasRoles || logs.stream().anyMatch(log -> !log.lost.isEmpty())) {
      logs.forEach(log -> write(out, log.lost));
    }
    for (OwnLogCopies log : hasRoles ? logs : List.<OwnLogCopies>of()) {
      HubRole role = log.named.role();
      out.u8(role == null ? 0 : 1);
      if (role != null) {
        TopicMessage.encode(role.name(), out);
      }
    }
    if (hasOutbox) {
      logs.forEach(log -> out.u8(log.isInOutbox ? 1 : 0));
      logs.forEach(log -> log.copies.values().forEach(copy -> write(out, copy.provisional)));
    }
    return StateFileCodec.finish(out);
  }

  private static void write(ByteWriter out, RangeSet numbers) {
    out.u32(numbers.rangeCount());
    numbers.all().forEach((from, to) -> out.u64(from).u64(to));
  }

  /** {@code roles} returns the replicas that have a role. */
  static List<OwnLogCopies> decode(byte[] file, Function<String, NamedReplicas> roles)
      throws WireException {
    ByteReader in = StateFileCodec.open(file, MAGIC);
    List<OwnLogCopies> logs = new ArrayList<>();
    for (long left = in.u32("logs"); left > 0; left--) {
      OwnLogCopies log = new OwnLogCopies(in.log(), TopicMessage.decode(in));
      log.lastBatch = number(in);
      read(in, log.tracked);
      read(in, log.abandoned);
      for (long peers = in.u32("copies"); peers > 0; peers--) {
        PeerId peer = peer(in);
        OwnLogCopies.PeerCopy copy = new OwnLogCopies.PeerCopy(in.u64("store"));
        copy.isRetained = in.flag("retained");
        copy.wasNamed = in.flag("named");
        read(in, copy.received);
        read(in, copy.fsynced);
        log.copies.put(peer, copy);
      }
      logs.add(log);
    }
    if (in.remaining() > 0) {
      for (OwnLogCopies log : logs) {
        read(in, log.lost);
      }
    }
    if (in.remaining() > 0) {
      for (OwnLogCopies log : logs) {
        log.named = in.flag("role") ? roles.apply(TopicMessage.decode(in)) : log.named;
      }
    }
    if (in.remaining() > 0) {
      for (OwnLogCopies log : logs) {
        log.isInOutbox = in.flag("outbox");
      }
      for (OwnLogCopies log : logs) {
        for (OwnLogCopies.PeerCopy copy : log.copies.values()) {
          read(in, copy.provisional);
        }
      }
    }
    return logs;
  }

  private static PeerId peer(ByteReader in) throws WireException {
    return PeerId.of(in.array(PeerId.SIZE, "identity"));
  }

  private static void read(ByteReader in, RangeSet numbers) throws WireException {
    for (long left = in.u32("ranges"); left > 0; left--) {
      long from = number(in);
      long to = number(in);
      if (from <= numbers.last() || to < from) {
        throw new WireException("its ranges are not ascending");
      }
      numbers.add(from, to);
    }
  }

  private static long number(ByteReader in) throws WireException {
    long number = in.u64("number");
    if (number < 0 || number > LogRange.NUMBER_MAX) {
      throw new WireException("the number " + number + " is out of range");
    }
    return number;
  }
}
