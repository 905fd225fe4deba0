package io.fencewire.service.members;

import io.fencewire.policy.PolicyState;
import io.fencewire.policy.SignatureCheck;
import io.fencewire.protocol.wire.WireException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads the policy of a member or an owner without opening its directory, so that it writes nothing and takes no lock. It blocks. */
public final class StoredPolicyReader {
  private StoredPolicyReader() {}

  /** The verified membership in this directory; null if there is none. */
  public static @Nullable PolicyState read(MembershipFolder directory, SignatureCheck check)
      throws IOException {
    byte[] bytes = directory.read(MembershipFile.NAME);
    if (bytes == null) {
      return null;
    }
    try {
      MembershipFile file = MembershipFile.decode(bytes);
      PolicyState state = new PolicyState(file.network(), file.self(), file.lowest(), check);
      if (file.policy().size() > 0) {
        state.offer(file.policy());
      }
      return state;
    } catch (WireException wrong) {
      throw new IOException(
          "the membership in " + directory + " can't be read: " + wrong.getMessage(), wrong);
    }
  }
}
