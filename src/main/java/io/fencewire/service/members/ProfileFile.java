package io.fencewire.service.members;

import io.fencewire.policy.NodeProfile;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.WireException;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file {@code profiles} of a member. It blocks. */
final class ProfileFile {
  private static final Logger LOG = LoggerFactory.getLogger(ProfileFile.class);
  private static final String NAME = "profiles";
  private static final String HEAD = "fwprofil";

  private ProfileFile() {}

  static void write(MembershipFolder folder, List<NodeProfile> profiles) throws IOException {
    if (!profiles.isEmpty()) {
      folder.replace(
          NAME,
          StateFileCodec.finish(StateFileCodec.begin(HEAD)
              .bytes(MemberCodec.encodeProfiles(profiles, Integer.MAX_VALUE))));
    }
  }

  /** A damaged file is reported. A node without a profile may carry any topic. */
  static List<NodeProfile> read(MembershipFolder folder) throws IOException {
    byte[] bytes = folder.read(NAME);
    try {
      return bytes == null
          ? List.of()
          : MemberCodec.decodeProfiles(StateFileCodec.open(bytes, HEAD));
    } catch (WireException damaged) {
      LOG.warn(
          "the file '{}' in {} is damaged, and is replaced: {}",
          NAME,
          folder,
          damaged.getMessage());
      return List.of();
    }
  }
}
