package io.fencewire.app.launcher;

import io.fencewire.common.TextFileDecoder;
import io.fencewire.options.InvitationMasker;
import io.fencewire.options.PathParser;
import io.fencewire.policy.Invitation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;

/** Reads an invitation that is given as its text, or as the name of a file or a pipe. */
public final class InvitationArgument {
  /** An invitation with the largest policy fits, also in UTF-16. */
  private static final int BYTES_MAX = 1 << 20;

  private InvitationArgument() {}

  /** Throws an {@link IllegalArgumentException} that does not quote the argument, which may be a secret. */
  public static Invitation read(String argument) {
    boolean isText = argument.isBlank() || InvitationMasker.isIn(argument);
    return Invitation.parse(isText ? argument : content(argument), Invitation.Kind.INVITATION);
  }

  private static String content(String argument) {
    try (InputStream in = Files.newInputStream(PathParser.local().parse(argument))) {
      return TextFileDecoder.loosely(in.readNBytes(BYTES_MAX));
    } catch (IOException | InvalidPathException unreadable) {
      if (Invitation.mayBeIn(argument.replaceAll("\\s", "")) || argument.contains("\n")) {
        return argument;
      }
      throw new IllegalArgumentException(
          "the invitation does not start with fwinv1 or fwinv2, and names no readable file");
    }
  }
}
