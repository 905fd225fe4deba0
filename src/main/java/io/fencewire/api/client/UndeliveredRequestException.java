package io.fencewire.api.client;

import io.vertx.core.VertxException;

/** The JSON gateway or the bridge could not give a request to its consumer. */
public final class UndeliveredRequestException extends VertxException {
  private static final long serialVersionUID = 1;

  private final int code;

  public UndeliveredRequestException(int code, String message) {
    super(message, true);
    this.code = code;
  }

  /** The failure code that the caller gets. */
  public int code() {
    return code;
  }
}
