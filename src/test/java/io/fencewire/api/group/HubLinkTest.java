package io.fencewire.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.StatePart;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A transfer arrives whole and once, whatever happens to its parts and their answers. */
class HubLinkTest {
  @Test
  void transfersSurviveLostLateAndRepeatedParts() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      HubLink sender = new HubLink();
      HubLink receiver = new HubLink();
      List<Bytes> sent = new ArrayList<>();
      List<Bytes> merged = new ArrayList<>();
      List<StatePart> earlier = new ArrayList<>();
      while (sent.size() < 4 || !sender.isIdle()) {
        if (sender.isIdle()) {
          byte[] changes = new byte[1 + random.nextInt(3 * GroupMessage.PART_BYTES)];
          random.nextBytes(changes);
          sent.add(Bytes.wrap(changes));
          sender.send(Bytes.wrap(changes));
        }
        earlier.add(
            Objects.requireNonNull(sender.nextPart(GroupMessage.PART_BYTES >> random.nextInt(2))));
        boolean isLate = random.nextInt(4) == 0;
        StatePart part = earlier.get(isLate ? random.nextInt(earlier.size()) : earlier.size() - 1);
        if (random.nextInt(10) == 0) {
          receiver.restart();
        }
        Bytes whole = receiver.receive(part);
        if (whole != null && random.nextInt(5) > 0) { // else the merge has failed
          merged.add(whole);
          receiver.merged(part);
        }
        if (!isLate && random.nextInt(4) > 0) {
          sender.confirmed(part, receiver.receivedBytes(part));
        }
      }
      assertThat(merged).as("seed %d", seed).isEqualTo(sent);
    }
  }

  @Test
  void aLateStatusOfAnEarlierRunUndoesNoMerge() {
    HubLink sender = new HubLink();
    HubLink receiver = new HubLink();
    receiver.setPeerRun(5);
    sender.send(Bytes.wrap(new byte[1]));
    receiver.merged(Objects.requireNonNull(sender.nextPart(1)));

    receiver.setPeerRun(3);
    assertThat(receiver.hasMerged()).isFalse();
    receiver.setPeerRun(5);

    assertThat(receiver.hasMerged()).isTrue();
  }
}
