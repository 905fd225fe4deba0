package io.fencewire.options;

/**
 * The configuration is invalid, so a retry can't help. The message says what is wrong and what is
 * expected. The launcher exits with code 2.
 */
public final class ConfigurationException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public ConfigurationException(String message) {
    super(message);
  }
}
