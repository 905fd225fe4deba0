package io.fencewire.policy;

import java.util.List;
import java.util.stream.Stream;

/**
 * How much a policy has used of one of its limits.
 *
 * @param unit what is counted, in the plural
 */
public record PolicyUsage(String unit, int used, int limit) {
  private static final int NEAR_PERCENT = 80;

  /** The limits of which the policy has used at least 80 %. */
  public static List<PolicyUsage> nearLimits(Policy policy) {
    List<Manifest.Name> manifests = policy.content().manifests();
    return Stream.of(
            new PolicyUsage(
                "bytes",
                policy.bytes().size() - manifests.size() * PolicyEditor.MANIFEST_BYTES,
                PolicyEditor.addedBytesMax(policy.format() > 2)),
            new PolicyUsage("roles", policy.content().roles().size(), PolicyCodec.ROLES_MAX),
            new PolicyUsage("enrollers", policy.enrollers().size(), EnrollerEntry.ENROLLERS_MAX),
            new PolicyUsage("manifests", manifests.size(), PolicyCodec.MANIFESTS_MAX),
            new PolicyUsage(
                "batches in manifests",
                manifests.stream().mapToInt(Manifest.Name::count).sum(),
                PolicyCodec.DIGESTS_MAX))
        .filter(PolicyUsage::isNearLimit)
        .toList();
  }

  /** Whether at least 80 % are used. */
  public boolean isNearLimit() {
    return used * 100L >= limit * (long) NEAR_PERCENT;
  }
}
