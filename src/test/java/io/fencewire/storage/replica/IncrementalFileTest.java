package io.fencewire.storage.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IncrementalFileTest implements IncrementalFile.Disk {
  private final Map<Integer, Integer> state = new TreeMap<>();
  private final IncrementalFile<Integer> file =
      new IncrementalFile<>("test.state", this, () -> encode(state.keySet()), this::encode);
  private final List<byte[]> delta = new ArrayList<>();
  private byte[] whole = new byte[0];
  private long writtenBytes;
  private boolean failsToAppend;

  /** It ends with a checksum, as a state file does. */
  private byte[] encode(Collection<Integer> keys) {
    String text =
        keys.stream().map(key -> key + "=" + state.get(key) + ",").collect(Collectors.joining());
    return (text + Integer.toHexString(text.hashCode())).getBytes(UTF_8);
  }

  @Override
  public void saveFile(String name, byte[] content) {
    whole = content;
    writtenBytes += content.length;
  }

  @Override
  public void appendDelta(String name, byte[] record, boolean isFirst, Runnable onFailure) {
    if (failsToAppend) {
      onFailure.run();
      return;
    }
    if (isFirst) {
      delta.clear();
    }
    delta.add(record);
    writtenBytes += record.length;
  }

  @Override
  public void deleteDelta(String name) {
    delta.clear();
  }

  private Map<Integer, Integer> read() {
    Map<Integer, Integer> found = new TreeMap<>();
    for (byte[] part : IncrementalFile.parts(whole, delta)) {
      new String(part, UTF_8)
          .lines()
          .flatMap(line -> List.of(line.split(",", -1)).stream())
          .map(entry -> entry.split("=", -1))
          .filter(words -> words.length == 2)
          .forEach(words -> found.put(Integer.valueOf(words[0]), Integer.valueOf(words[1])));
    }
    return found;
  }

  private void fill(int entries) {
    IntStream.range(0, entries).forEach(key -> state.put(key, 0));
    file.save();
    writtenBytes = 0;
  }

  private void change(int key, int value) {
    state.put(key, value);
    file.changed(key);
    file.save();
  }

  @Test
  void eachSaveCanBeReadAndCostsOnlyItsChanges() {
    fill(1_000);

    for (int save = 1; save <= 2_000; save++) {
      change(save % 700, save);
      assertThat(read()).isEqualTo(state);
    }

    assertThat(writtenBytes / 2_000).isLessThan(60);
  }

  @Test
  void aSmallFileHasNoDelta() {
    fill(10);

    change(1, 1);

    assertThat(delta).isEmpty();
    assertThat(read()).isEqualTo(state);
  }

  @Test
  void theDeltaOfAnotherWholeFileIsIgnored() {
    fill(1_000);
    change(1, 1);
    List<byte[]> old = List.copyOf(delta);
    state.put(1, 2);
    file.saveWhole();

    delta.addAll(old);

    assertThat(read()).isEqualTo(state);
  }

  @Test
  void aStateThatReturnsToThatOfTheWholeFileDropsTheDelta() {
    fill(1_000);
    change(1, 1);

    state.put(1, 0);
    file.saveWhole();

    assertThat(read()).isEqualTo(state);
  }

  @Test
  void aChangeThatMustNotGetLostIsInTheWholeFile() {
    fill(1_000);
    change(1, 1);

    file.needsWhole();
    change(2, 2);

    assertThat(delta).isEmpty();
    assertThat(read()).isEqualTo(state);
  }

  @Test
  void aRemovedEntryCostsAWholeFileOnlyIfItsSavedStateIsOutdated() {
    fill(1_000);
    state.remove(1);
    file.removed(1);
    change(2, 1);
    assertThat(delta).hasSize(1);

    file.changed(3);
    state.remove(3);
    file.removed(3);
    file.save();
    assertThat(read()).isEqualTo(state);
  }

  @Test
  void aFailedAppendIsFollowedByTheWholeFile() {
    fill(1_000);
    failsToAppend = true;

    change(1, 1);

    assertThat(read()).isEqualTo(state);
  }
}
