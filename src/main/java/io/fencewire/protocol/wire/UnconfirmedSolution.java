package io.fencewire.protocol.wire;

/**
 * A solution on its way to the validators.
 *
 * @param id what the sender says it is called (u64); a node that relies on it must compare it with
 *     the solution
 * @param solution undecoded
 */
public record UnconfirmedSolution(long id, Bytes solution) implements WireMessage {
  @Override
  public void encode(ByteWriter out) {
    out.u64(id).data(solution);
  }

  static UnconfirmedSolution decode(ByteReader in) throws WireException {
    return new UnconfirmedSolution(in.u64("solution id"), in.data("solution"));
  }
}
