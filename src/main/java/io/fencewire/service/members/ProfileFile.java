package io.fencewire.service.members;

import io.fencewire.policy.NodeProfile;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.storage.file.DirectoryGuard;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/** The file {@code profiles} of a member. It blocks. */
final class ProfileFile {

  private static final String NAME = "profiles";
  private static final String HEAD = "fwprofil";

  private ProfileFile() {}

  static void write(DirectoryGuard guard, List<NodeProfile> profiles) throws IOException {
    if (!profiles.isEmpty()) {
      guard
          .snapshot(NAME)
          .write(StateFileCodec.finish(StateFileCodec.begin(HEAD)
              .bytes(MemberCodec.encodeProfiles(profiles, Integer.MAX_VALUE))));
    }
  }

  /** A damaged file is reported. A node without a profile may carry any topic. */
  static List<NodeProfile> read(DirectoryGuard guard) throws IOException {
    return Objects.requireNonNullElse(
        guard
            .snapshot(NAME)
            .read(bytes -> MemberCodec.decodeProfiles(StateFileCodec.open(bytes, HEAD))),
        List.of());
  }
}
