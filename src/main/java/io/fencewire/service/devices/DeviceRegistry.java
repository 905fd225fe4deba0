package io.fencewire.service.devices;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.service.devices.DeviceCodec.Page;
import io.fencewire.service.devices.DeviceCodec.Pull;
import io.fencewire.service.devices.DeviceObservation.Detail;
import io.fencewire.service.devices.DeviceObservation.Kind;
import io.fencewire.service.devices.DeviceObservation.LastMessage;
import io.fencewire.service.devices.DeviceObservation.Observer;
import io.fencewire.service.devices.DeviceObservation.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A hub's observations of devices, and its copies of those of other hubs. It stores facts, and {@link DeviceJudge}
 * computes what they mean. A row is an immutable list, so other threads can read a {@link Snapshot}.
 */
final class DeviceRegistry {
  /** A copy of the same observation replaces ours if the times differ by this much, which means that a wall clock was wrong. */
  private static final long CLOCK_ERROR_MILLIS = 60_000;

  /** One page looks at so many changes, also if it leaves them out. */
  private static final int SCANNED_MAX = 20_000;

  private static final int ENDED_MAX = 4_096;

  private final Observer self;
  private final int rowsMax;
  private final Map<PeerId, List<DeviceObservation>> rows = new LinkedHashMap<>();
  private final Map<NameKey, Set<PeerId>> byName = new HashMap<>();
  private final TreeMap<Long, DeviceObservation> changes = new TreeMap<>();
  // The devices whose last message is not among the changes yet.
  private final Set<PeerId> unpublished = new LinkedHashSet<>();
  // For each process from which this one pulls: the last of its changes that is here.
  private final Map<Long, Long> cursors = new HashMap<>();
  // When other processes were last known to run. Their open routes lasted at least until then.
  private final Map<Long, Long> aliveAt = new BoundedMap<>(ENDED_MAX, true);
  private long version;
  private long refused;
  // The changes up to this version are from a file, and too young by a downtime that is unknown.
  private long undatedVersion;

  /** What all certificates of one member have in common. */
  private record NameKey(PeerId issuer, String name) {
    static @Nullable NameKey of(DeviceObservation one) {
      return one.issuer() == null
          ? null
          : new NameKey(one.issuer().key(), one.issuer().name());
    }
  }

  /** The rows at one moment. */
  record Snapshot(List<List<DeviceObservation>> rows, Map<Long, Long> aliveAt, long version) {}

  /** Beyond {@code rowsMax} it asks for an eviction, and an eighth later it refuses new devices. */
  DeviceRegistry(Observer self, int rowsMax) {
    this.self = self;
    this.rowsMax = rowsMax;
  }

  Observer self() {
    return self;
  }

  long version() {
    return version;
  }

  int size() {
    return rows.size();
  }

  int rowsMax() {
    return rowsMax;
  }

  /** How many observations have found no space. */
  long refused() {
    return refused;
  }

  int observationCount() {
    return changes.size() + unpublished.size();
  }

  /** Empty if the device has none. */
  List<DeviceObservation> row(PeerId device) {
    return rows.getOrDefault(device, List.of());
  }

  /** The devices that have shown a certificate of this invitation, or of this enroller with this name after its prefix. */
  Set<PeerId> devicesOf(PeerId issuer, String name) {
    return byName.getOrDefault(new NameKey(issuer, name), Set.of());
  }

  Snapshot snapshot() {
    return new Snapshot(List.copyOf(rows.values()), aliveTimes(), version);
  }

  Map<Long, Long> aliveTimes() {
    return new LinkedHashMap<>(aliveAt);
  }

  /** The process with this epoch was running at this time. */
  void alive(long epoch, long at) {
    aliveAt.merge(epoch, at, Math::max);
  }

  /** This process's observation of one kind, or null. */
  @Nullable
  DeviceObservation own(PeerId device, Kind kind) {
    return find(row(device), kind, self);
  }

  private static @Nullable DeviceObservation find(
      List<DeviceObservation> row, Kind kind, Observer observer) {
    for (DeviceObservation one : row) {
      if (one.kind() == kind && one.observer().epoch() == observer.epoch()) {
        return one;
      }
    }
    return null;
  }

  /** Records what this hub has observed. */
  void observe(PeerId device, Kind kind, @Nullable Issuer issuer, long at, Detail detail) {
    put(new DeviceObservation(device, kind, self, version + 1, issuer, at, detail, version + 1));
  }

  /** Records a batch. A busy device would change its row all the time, so all but its first wait for {@link #publishMessages}. */
  void observeMessage(PeerId device, @Nullable Issuer issuer, long at, String topic) {
    List<DeviceObservation> row = row(device);
    if (row.stream().noneMatch(one -> one.kind() == Kind.MESSAGE)) {
      observe(device, Kind.MESSAGE, issuer, at, new LastMessage(topic));
    } else if (row.stream().noneMatch(one -> one.kind() == Kind.MESSAGE && one.at() >= at)) {
      put(new DeviceObservation(
          device, Kind.MESSAGE, self, 0, issuer, at, new LastMessage(topic), 0));
    }
  }

  /** Makes the last messages changes, which are saved and sent. */
  void publishMessages() {
    for (PeerId device : List.copyOf(unpublished)) {
      DeviceObservation last = Objects.requireNonNull(own(device, Kind.MESSAGE));
      put(last.with(version + 1, last.at(), version + 1));
    }
  }

  /** The last change that is here of the process with this epoch; 0 if this one has never pulled from it. */
  long cursor(long epoch) {
    return cursors.getOrDefault(epoch, 0L);
  }

  /** A process is no longer pulled from, so its open routes are history. */
  void dropCursor(long epoch) {
    cursors.remove(epoch);
  }

  /** Takes in a page of another process. */
  void merge(Page page) {
    long before = cursor(page.epoch());
    cursors.put(page.epoch(), before);
    for (DeviceObservation copy : page.observations()) {
      long epoch = copy.observer().epoch();
      // What its observer has told up to the cursor is at least as new as a copy from a third hub.
      if (epoch != self.epoch() && (epoch == page.epoch() || copy.number() > cursor(epoch))) {
        merge(copy, epoch == page.epoch());
      }
    }
    cursors.put(page.epoch(), page.version());
  }

  /** Takes in an observation from the file. */
  void restore(DeviceObservation saved) {
    merge(saved, true);
  }

  /** The wall clock has gone back since the file was saved, so the copies of other hubs have better times. */
  void markUndated() {
    undatedVersion = version;
  }

  private void merge(DeviceObservation copy, boolean isOriginal) {
    DeviceObservation known = find(row(copy.device()), copy.kind(), copy.observer());
    long later =
        known == null ? 0 : copy.at() - (isOriginal ? known.at() : lastedUntil(known, aliveAt));
    if (known == null
        || copy.number() > known.number()
        || (copy.number() == known.number()
            && (isOriginal || known.version() <= undatedVersion ? Math.abs(later) : later)
                > CLOCK_ERROR_MILLIS)) {
      put(copy.with(copy.number(), copy.at(), version + 1));
    }
  }

  /** Until when an observation is known to have held. */
  static long lastedUntil(DeviceObservation one, Map<Long, Long> aliveAt) {
    return one.isOpen()
        ? Math.max(one.at(), aliveAt.getOrDefault(one.observer().epoch(), Long.MIN_VALUE))
        : one.at();
  }

  private void put(DeviceObservation added) {
    List<DeviceObservation> before = row(added.device());
    if (before.isEmpty() && rows.size() >= rowsMax + rowsMax / 8) {
      refused++;
      return;
    }
    List<DeviceObservation> after = new ArrayList<>(before);
    after.remove(find(before, added.kind(), added.observer()));
    DeviceObservation latest = after.stream()
        .filter(one -> one.kind() == added.kind())
        .reduce(
            added,
            (one, other) -> lastedUntil(one, aliveAt) > lastedUntil(other, aliveAt) ? one : other);
    after.add(added);
    after.removeIf(one -> one.kind() == added.kind() && !one.equals(latest) && !isStillNeeded(one));
    replace(added.device(), before, List.copyOf(after));
    if (after.contains(added)) {
      version = Math.max(version, added.version());
    }
  }

  /** Other hubs must learn how each own route has ended, and a route at a running hub may outlast a later one. */
  private boolean isStillNeeded(DeviceObservation one) {
    long epoch = one.observer().epoch();
    return epoch == self.epoch()
        ? one.detail() instanceof Route
        : one.isOpen() && cursors.containsKey(epoch);
  }

  /** Removes a row, unless it has changed since it was judged. */
  boolean remove(List<DeviceObservation> row) {
    PeerId device = row.get(0).device();
    boolean isSame = row.equals(rows.get(device));
    if (isSame) {
      replace(device, row, List.of());
    }
    return isSame;
  }

  private void replace(
      PeerId device, List<DeviceObservation> before, List<DeviceObservation> after) {
    for (DeviceObservation old : before) {
      if (!after.contains(old)) {
        if (old.version() == 0) {
          unpublished.remove(device);
        }
        changes.remove(old.version());
        NameKey name = NameKey.of(old);
        if (name != null && after.stream().noneMatch(one -> name.equals(NameKey.of(one)))) {
          byName.computeIfPresent(
              name, (same, all) -> all.remove(device) && all.isEmpty() ? null : all);
        }
      }
    }
    for (DeviceObservation added : after) {
      if (!before.contains(added)) {
        if (added.version() == 0) {
          unpublished.add(device);
        } else {
          changes.put(added.version(), added);
        }
        NameKey name = NameKey.of(added);
        if (name != null) {
          byName.computeIfAbsent(name, none -> new LinkedHashSet<>(2)).add(device);
        }
      }
    }
    if (after.isEmpty()) {
      rows.remove(device);
    } else {
      rows.put(device, after);
    }
  }

  /** All changes after a version, for the file. */
  List<DeviceObservation> changesAfter(long known) {
    return List.copyOf(changes.tailMap(known, false).values());
  }

  /** The next changes for another process, without its own. A third one's open route gets the time until which it has lasted. */
  Page answer(Pull pull) {
    List<DeviceObservation> page = new ArrayList<>();
    int scanned = 0;
    for (DeviceObservation one :
        changes.tailMap(pull.cursors().getOrDefault(self.epoch(), 0L), false).values()) {
      if (page.size() == DeviceCodec.PAGE_SIZE || scanned++ == SCANNED_MAX) {
        return new Page(self.epoch(), one.version() - 1, false, page);
      }
      long epoch = one.observer().epoch();
      if (epoch != pull.epoch()) {
        page.add(
            epoch == self.epoch() ? one : one.with(one.number(), lastedUntil(one, aliveAt), 0));
      }
    }
    return new Page(self.epoch(), version, true, page);
  }
}
