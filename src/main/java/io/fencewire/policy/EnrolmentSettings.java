package io.fencewire.policy;

import io.fencewire.protocol.wire.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a node applies for a name, and whether it is an enroller.
 *
 * @param code null if it has none
 * @param enrollers the names of those to which it may apply without a code
 * @param data for the callback of such an enroller
 * @param enrollerKey null unless this node answers for an enroller
 */
public record EnrolmentSettings(
    @Nullable EnrolmentCode code,
    List<String> enrollers,
    Bytes data,
    @Nullable Invitation enrollerKey) {
  /** It neither applies nor enrols. */
  public static final EnrolmentSettings NONE =
      new EnrolmentSettings(null, List.of(), Bytes.EMPTY, null);

  /** Whether the node's invitation is meant to be that of an applicant. */
  public boolean applies() {
    return code != null || !enrollers.isEmpty();
  }

  /** The one enroller to which it applies under a policy: that of its code, or else the first that is not retired. Null if there is none. */
  public @Nullable EnrollerEntry choose(Policy policy) {
    Stream<EnrollerEntry> ofCode = policy.enrollers().stream().filter(this::hasCodeOf);
    Stream<EnrollerEntry> named = enrollers.stream()
        .flatMap(name -> policy.enrollers().stream().filter(one -> one.name().equals(name)));
    return Stream.concat(ofCode, named)
        .filter(one -> !one.isRetired())
        .findFirst()
        .orElse(null);
  }

  /** Whether its code is one of this enroller. */
  public boolean hasCodeOf(EnrollerEntry enroller) {
    return code != null && code.tag() == EnrollerEntry.tagOf(enroller.key());
  }
}
