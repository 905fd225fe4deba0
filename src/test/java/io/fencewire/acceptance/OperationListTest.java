package io.fencewire.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A new public method needs a case in the acceptance suite. {@link AcceptanceTest} checks the same for JSON commands. */
class OperationListTest {
  /** The methods that no case calls, as regular expressions, with the reason. */
  private static final Map<String, String> EXCEPTIONS = Map.of(
      "(NodeVerticle|JsonGateway|JsonCommands|ConfiguredTable|GroupHub)\\..*",
      "the parts of a node, which it deploys and calls itself",
      "NotStoredException\\..*",
      "it needs a failing disk; PublishAllTest and the schedule presets call it",
      "NodeMeterBinder.busAddressFilter.*",
      "it is a filter for Vert.x's own metrics, and calls no node",
      "Fencewire.start\\(Vertx\\)",
      "without options, a node has neither a preset nor a key to share",
      "NetworkOwner.(create|createOnLan|roles|format)\\(.*",
      "they use only the owner's folder",
      "NetworkOwner.(add|inviteAll|pinAll|upgrade|recover|prune|setBootstrap|announceBootstrap)\\(.*|NetworkOwner.setRole\\(RoleRights\\)",
      "the owner's own node runs them, and they reach the hub as a new policy, like the changes that the cases make");

  @Test
  void everyPublicMethodIsCalledByACaseOrIsAnException() throws IOException {
    Set<String> uncalled = OperationList.methods();
    uncalled.removeAll(OperationList.calledMethods());

    assertThat(EXCEPTIONS.keySet())
        .as("each exception is needed")
        .allMatch(exception -> uncalled.stream().anyMatch(method -> method.matches(exception)));
    uncalled.removeIf(method -> EXCEPTIONS.keySet().stream().anyMatch(method::matches));
    assertThat(uncalled).as("the methods without a case").isEmpty();
  }
}
