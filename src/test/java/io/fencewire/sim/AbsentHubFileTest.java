package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileTransferException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class AbsentHubFileTest {

  @ParameterizedTest(name = "private network: {0}")
  @ValueSource(booleans = {false, true})
  void aFileIsNotGoneWhileTheOnlyHubThatHasItIsDown(boolean isPrivate) {
    try (PresetScenario scenario = new PresetScenario(isPrivate)) {
      PresetHost reader = scenario.add(PresetHost.Kind.DEVICE, null);
      scenario.start();
      FileReference file = scenario
          .call(
              scenario.office,
              application -> application.publishUnlisted(PresetTopic.FIRMWARE, new byte[5_000]))
          .result()
          .reference();
      scenario.run(10);

      scenario.hubs.get(1).kill(true);
      for (PresetHost host : new PresetHost[] {scenario.hubs.get(0), scenario.office}) {
        host.wipe();
        host.start();
      }
      scenario.run(40);

      assertThat(scenario
              .call(
                  reader,
                  application -> application
                      .peers
                      .files(PresetTopic.FIRMWARE.of("office"))
                      .fetch(
                          file,
                          new MemoryStreams.Sink(),
                          new FileFetchOptions().setTimeout(Duration.ofSeconds(30)))
                      .future())
              .cause())
          .isInstanceOfSatisfying(
              FileTransferException.class,
              failure -> assertThat(failure.reason())
                  .isNotEqualTo(FileTransferException.Reason.NOT_FOUND));
    }
  }
}
