package io.fencewire.options;

import io.fencewire.policy.EnrolmentSettings;
import io.fencewire.policy.Invitation;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How a node joins a private network.
 *
 * @param invitation null for an open network, and for a node that has joined before
 * @param folder where the membership is stored; null for beside the key file
 */
public record MemberOptions(
    @Nullable Invitation invitation, @Nullable Path folder, EnrolmentSettings enrolment) {
  /** Neither is set. */
  public static final MemberOptions NONE = new MemberOptions(null, null);

  /** For a node that neither applies nor enrols. */
  public MemberOptions(@Nullable Invitation invitation, @Nullable Path folder) {
    this(invitation, folder, EnrolmentSettings.NONE);
  }

  /** The folder of a node with this key file. */
  public Path folderOf(Path key) {
    return folder != null ? folder : key.resolveSibling(key.getFileName() + ".network");
  }
}
