package io.fencewire.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cases that kill a mutant, each alone. A mutant's test runs three times, which takes too long with the whole suite. */
@Tag("cluster")
class SingleCaseTest {
  @TempDir
  Path directory;

  @Test
  void aWorkerThatStopsLosesNoJob() throws IOException {
    assertPasses("SPLIT JOBS aWorkerThatStopsLosesNoJob");
  }

  @Test
  void aJobFindsARemoteWorker() throws IOException {
    assertPasses("TWO_JVMS JOBS aJobFindsARemoteWorker");
  }

  @Test
  void theOwnerChangesAndRemovesAMember() throws IOException {
    assertPasses("SPLIT MEMBERS theOwnerChangesAndRemovesAMember");
  }

  @Test
  void aRepeatedJsonSubscriptionDeliversOnce() throws IOException {
    assertPasses("TWO_JVMS MESSAGES aRepeatedJsonSubscriptionDeliversOnce");
  }

  @Test
  void anEnrollerWithoutAServerInItsJvmAnswersTheOwner() throws IOException {
    assertPasses("SPLIT ENROLMENT");
  }

  @Test
  void theFirstCallOfAJvmOutsideTheNodeMayBeARequestByName() throws IOException {
    assertPasses("ONE_JVM REQUESTS aRequestByNameHasADeadline");
  }

  private void assertPasses(String name) throws IOException {
    AcceptanceSuite suite = new AcceptanceSuite(Pattern.compile(name));
    suite.run(directory);
    assertThat(suite.results())
        .isNotEmpty()
        .allSatisfy(run -> assertThat(run.problem()).as(run.name()).isNull());
  }
}
