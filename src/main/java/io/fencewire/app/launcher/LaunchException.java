package io.fencewire.app.launcher;

import io.fencewire.common.InvisibleCharacters;
import io.fencewire.options.InvitationMasker;

/** Invalid launch input. The message names the key, the value and the expected form. */
public final class LaunchException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;
  private static final int SHOWN_MAX = 120;

  private boolean isTemporary;

  LaunchException(String name, Object value, String right) {
    super(name + " = "
        + shortened(InvisibleCharacters.shown(InvitationMasker.mask(String.valueOf(value))))
        + " is wrong: " + right);
  }

  private static String shortened(String value) {
    return value.length() <= SHOWN_MAX ? value : value.substring(0, SHOWN_MAX) + "…";
  }

  LaunchException asTemporary() {
    isTemporary = true;
    return this;
  }

  /** Whether the same input may work later, as when an address comes up after the service. */
  public boolean isTemporary() {
    return isTemporary;
  }
}
