package io.fencewire.api.bridge;

/**
 * The position of a transfer among those of one bridge to one address.
 *
 * @param number counts the transfers, from 1
 * @param after the unconfirmed batch that must be delivered first, or 0
 * @param publish the last publish before it, or 0
 */
record TransferOrder(Mode mode, long number, long after, long publish) {
  /** How a transfer travels. */
  enum Mode {
    /** A published message. */
    PUBLISH,
    /** One message in a load-balanced request. */
    SINGLE,
    /** The same, while earlier ones are unconfirmed. A bridge that gives receipts does not deliver it. */
    PROBE,
    /** Messages in a request to a node that has just given a receipt. */
    BATCH
  }

  static TransferOrder parse(String text) {
    String[] parts = text.split(" ", -1);
    if (parts.length < 4) {
      throw new IllegalArgumentException(
          "the order of a bridged message needs a mode and three numbers");
    }
    return new TransferOrder(
        Mode.valueOf(parts[0]),
        Long.parseLong(parts[1]),
        Long.parseLong(parts[2]),
        Long.parseLong(parts[3]));
  }

  String text() {
    return mode + " " + number + " " + after + " " + publish;
  }
}
