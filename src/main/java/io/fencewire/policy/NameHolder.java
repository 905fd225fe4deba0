package io.fencewire.policy;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.MemberState;
import org.jspecify.annotations.Nullable;

/**
 * An earlier grant that may forbid a new one: it has the same name, or is for the same device.
 *
 * @param enroller the name of the one that has signed it
 * @param isApplicant whether it is for the device that applies now
 */
public record NameHolder(String enroller, MemberState state, boolean isApplicant) {
  /**
   * Why it forbids a grant; null if it does not.
   *
   * @param member the whole name that is to be granted
   * @param replaces whether a replacement is ordered
   */
  public @Nullable String refusal(EnrollerEntry granting, String member, boolean replaces) {
    if (isApplicant) {
      return state == MemberState.ACTIVE
          ? null
          : "the owner has " + EnumNames.of(state) + " this device, which enroller '" + enroller
              + "' has enrolled, so its key gets no further grant";
    }
    // Generations order only the grants of one enroller.
    if (state == MemberState.ACTIVE && !enroller.equals(granting.name())) {
      return "the name '" + member + "' is in use by a device of enroller '" + enroller
          + "'; to give it to another device, suspend or remove that one, and order its replacement";
    }
    if (replaces) {
      return null;
    }
    return "the name '" + member + "' "
        + (state == MemberState.ACTIVE
            ? "is in use"
            : "is reserved for a device that the owner has " + EnumNames.of(state))
        + "; to give it to another device, order its replacement with 'codes --replace' or EnrolmentDecision.replace";
  }
}
