package io.fencewire.policy;

import io.fencewire.protocol.wire.Bytes;
import java.util.List;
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

  /** The enrollers to which it may apply, in their order. Only one ledger has a code, so its holder asks no other until that is retired. */
  public List<EnrollerEntry> candidates(Policy policy) {
    List<EnrollerEntry> open =
        policy.enrollers().stream().filter(one -> !one.isRetired()).toList();
    List<EnrollerEntry> ofCode = open.stream().filter(this::hasCodeOf).toList();
    return ofCode.isEmpty()
        ? enrollers.stream()
            .flatMap(name -> open.stream().filter(one -> one.name().equals(name)))
            .toList()
        : ofCode;
  }

  /** Whether its code is one of this enroller. */
  public boolean hasCodeOf(EnrollerEntry enroller) {
    return code != null && code.tag() == EnrollerEntry.tagOf(enroller.key());
  }
}
