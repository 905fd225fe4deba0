package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.CHECK;
import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.OWNER;
import static io.fencewire.policy.PolicySamples.digest;
import static io.fencewire.policy.PolicySamples.id;
import static io.fencewire.policy.PolicySamples.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Policies that the owner key has signed, and that no editor would draft. */
class PolicyCodecTest {
  private static final RoleRights ROLE = role("r", 0);

  @Test
  void eachLimitIsReachedAndNotExceeded() throws WireException {
    assertLimit(
        64,
        "65 roles",
        count -> content(
            IntStream.range(0, count).mapToObj(i -> role("r" + i, 0)).toList(),
            List.of(),
            List.of()));
    assertLimit(
        64, "65 patterns", count -> content(List.of(role("r", count)), List.of(), List.of()));
    assertLimit(
        64,
        "name is too long",
        count -> content(List.of(role("r".repeat(count), 0)), List.of(), List.of()));
    assertLimit(
        256,
        "257 manifests",
        count -> manifests(IntStream.range(0, count)
            .mapToObj(i -> new Manifest.Name(digest(i), 1))
            .toList()));
    assertLimit(
        1 << 20,
        "1048577 batches",
        count -> manifests(
            List.of(new Manifest.Name(digest(1), count - 1), new Manifest.Name(digest(2), 1))));
    assertLimit(
        3_537,
        "at most 131072",
        count -> entries(IntStream.range(0, count).mapToObj(i -> entry(i, "m")).toList()));
  }

  @Test
  void whatIsAmbiguousOrCouldForgeALogLineIsRefused() {
    assertRefused(content(List.of(ROLE, ROLE), List.of(), List.of()), "repeats a role");
    assertRefused(content(List.of(role("owner", 0)), List.of(), List.of()), "repeats a role");
    assertRefused(entries(List.of(entry(1, "a"), entry(1, "b"))), "repeats a key");
    assertRefused(manifests(List.of(new Manifest.Name(digest(1), 0))), "empty manifest");
    for (String name : List.of("a b", "a\nb", "a" + (char) 0x1b, "a" + (char) 0x202e)) {
      assertRefused(entries(List.of(entry(1, name))), "control character");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, 4, has format 4",
    "145, 2, kind",
    "146, 3, unknown state or role",
    "147, 1, unknown state or role",
    "152, 0, trailing bytes"
  })
  void anUnknownValueIsRefused(int offset, byte value, String cause) {
    byte[] good = PolicyCodec.encode(entries(List.of(entry(1, "m"))));
    byte[] fields = Arrays.copyOf(good, Math.max(good.length, offset + 1));
    fields[offset] = value;
    Bytes signed =
        written(out -> out.bytes(fields).bytes(OWNER.sign(NETWORK.digest("policy", fields))));
    assertThatThrownBy(() -> Policy.decode(NETWORK, signed, CHECK))
        .isInstanceOf(WireException.class)
        .hasMessageContaining(cause);
  }

  private static void assertLimit(int max, String cause, Function<Integer, Policy.Content> sized)
      throws WireException {
    assertThat(reread(sized.apply(max))).isEqualTo(sized.apply(max));
    assertRefused(sized.apply(max + 1), cause);
  }

  private static void assertRefused(Policy.Content content, String cause) {
    assertThatThrownBy(() -> reread(content))
        .isInstanceOf(WireException.class)
        .hasMessageContaining(cause);
  }

  private static Policy.Content reread(Policy.Content content) throws WireException {
    return Policy.decode(NETWORK, Policy.sign(NETWORK, content, OWNER).bytes(), CHECK)
        .content();
  }

  private static Policy.Content entries(List<PolicyEntry> entries) {
    return content(List.of(ROLE), entries, List.of());
  }

  private static Policy.Content manifests(List<Manifest.Name> manifests) {
    return content(List.of(), List.of(), manifests);
  }

  private static Policy.Content content(
      List<RoleRights> roles, List<PolicyEntry> entries, List<Manifest.Name> manifests) {
    return new Policy.Content(FIRST.content().owner(), 1, roles, entries, manifests);
  }

  private static RoleRights role(String name, int patterns) {
    return new RoleRights(name, List.of(), List.of(), Collections.nCopies(patterns, "t"));
  }

  private static PolicyEntry entry(int key, String name) {
    return new PolicyEntry(id(key), false, new MemberStatus(name, "r", MemberState.ACTIVE));
  }
}
