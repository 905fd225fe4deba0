package io.fencewire.app.launcher;

import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.service.members.MembershipFile;
import java.nio.file.Files;

/** An admin port without a token would give a member's rights to anybody who reaches it. */
public final class AdminTokenCheck {
  private AdminTokenCheck() {}

  /** Throws a {@link LaunchException} if a member of a private network would open such a port. */
  public static void check(NodeOptions node, AdminOptions admin) {
    boolean isInvited = node.member().invitation() != null;
    if (admin.enabled()
        && admin.tokenFile().isEmpty()
        && (isInvited || Files.exists(node.memberFolder().resolve(MembershipFile.NAME)))) {
      throw new LaunchException(
          "admin.enabled",
          true,
          "a member of a private network ("
              + (isInvited ? "network.invitation" : node.memberFolder())
              + ") needs a token for its admin port; set admin.tokenFile to a file, which is created if it is missing");
    }
  }
}
