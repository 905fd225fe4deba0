package io.fencewire.protocol.wire;

/** A node's part in lookups. The order gives the codes on the wire. */
public enum NodeKind {
  /** It carries every topic, and has no directory. It floods all lookups. */
  FULL,
  /** It carries every topic, and has a directory. Its edge nodes get only their own lookups. */
  HUB,
  /** It carries only some topics. */
  EDGE;

  /** The kind of such a node. */
  public static NodeKind of(boolean isEdge, boolean hasDirectory) {
    if (isEdge) {
      return EDGE;
    }
    return hasDirectory ? HUB : FULL;
  }

  /** Reads one byte. An unknown code counts as {@link #FULL}. */
  public static NodeKind read(ByteReader in) throws WireException {
    int code = in.u8("node kind");
    return code < values().length ? values()[code] : FULL;
  }
}
