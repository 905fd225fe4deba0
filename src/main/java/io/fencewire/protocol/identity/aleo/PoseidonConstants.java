package io.fencewire.protocol.identity.aleo;

import java.util.Arrays;

/**
 * The constants of Poseidon for one width: what is added in each round, and the matrix that mixes.
 * Then the same in the form that the partial rounds are computed in.
 *
 * <p>In a partial round only the first element goes through the S-box, so whatever touches only the
 * others can be done earlier. Of each partial round's matrix the part that maps the others to the
 * others is moved before it, into the matrix before the first of them, and so are the additions to
 * the others. What is left of a round is one addition, a row and a column: 2t - 1 products, not t².
 */
final class PoseidonConstants {
  static final int FULL_ROUNDS = 8;
  static final int PARTIAL_ROUNDS = 31;

  /** Added before the S-box, one row for each round of the definition. */
  final AleoFieldElement[][] additions;

  /** Mixes after the S-box: a row for each element of the result. */
  final AleoFieldElement[][] mixing;

  /** Takes the place of {@link #mixing} just before the partial rounds. */
  final AleoFieldElement[][] entryMixing;

  /** Added to all elements before the first partial round. */
  final AleoFieldElement[] entryAdditions;

  /** Added to the first element after the S-box of each partial round; 0 in the last. */
  final AleoFieldElement[] carried;

  /** For each partial round: how much of each of the others is added to the first element. */
  final AleoFieldElement[][] rows;

  /** For each partial round: how much of the first element is added to each of the others. */
  final AleoFieldElement[][] columns;

  PoseidonConstants(int width) {
    GrainLfsr grain = new GrainLfsr(width, FULL_ROUNDS, PARTIAL_ROUNDS);
    this.additions = new AleoFieldElement[FULL_ROUNDS + PARTIAL_ROUNDS][width];
    for (AleoFieldElement[] round : additions) {
      Arrays.setAll(round, i -> grain.below());
    }
    this.mixing = cauchy(grain, width);
    this.carried = new AleoFieldElement[PARTIAL_ROUNDS];
    this.rows = new AleoFieldElement[PARTIAL_ROUNDS][];
    this.columns = new AleoFieldElement[PARTIAL_ROUNDS][];
    AleoFieldElement[] gathered = gatherAdditions();
    AleoFieldElement[][] moved = bordered(gatherMixing());
    this.entryMixing = FieldMatrix.product(moved, mixing);
    this.entryAdditions = FieldMatrix.times(moved, gathered);
  }

  private static AleoFieldElement[][] cauchy(GrainLfsr grain, int width) {
    AleoFieldElement[] xs = new AleoFieldElement[width];
    AleoFieldElement[] ys = new AleoFieldElement[width];
    Arrays.setAll(xs, i -> grain.reduced());
    Arrays.setAll(ys, i -> grain.reduced());
    AleoFieldElement[][] matrix = new AleoFieldElement[width][width];
    for (int i = 0; i < width; i++) {
      for (int j = 0; j < width; j++) {
        matrix[i][j] = xs[i].plus(ys[j]).inverse();
      }
    }
    return matrix;
  }

  /**
   * Moves additions through the matrix before them, from the last partial round to the first. There
   * the part for the first element must stay, behind the S-box.
   *
   * @return what is added before the first partial round
   */
  private AleoFieldElement[] gatherAdditions() {
    AleoFieldElement[][] unmixing = FieldMatrix.inverse(mixing);
    carried[PARTIAL_ROUNDS - 1] = AleoFieldElement.ZERO;
    AleoFieldElement[] gathered = partialAdditions(PARTIAL_ROUNDS - 1);
    for (int round = PARTIAL_ROUNDS - 2; round >= 0; round--) {
      AleoFieldElement[] moved = FieldMatrix.times(unmixing, gathered);
      carried[round] = moved[0];
      gathered = partialAdditions(round).clone();
      for (int i = 1; i < gathered.length; i++) {
        gathered[i] = gathered[i].plus(moved[i]);
      }
    }
    return gathered;
  }

  private AleoFieldElement[] partialAdditions(int round) {
    return additions[FULL_ROUNDS / 2 + round];
  }

  /**
   * Moves the part of the matrices that maps the others to the others, from the last partial round
   * to the first. With that part M, moved i times, a round is left with the row v·M⁻ⁱ and the
   * column Mⁱ⁻¹·w.
   *
   * @return what has come together before the first partial round: M to the power of their number
   */
  private AleoFieldElement[][] gatherMixing() {
    AleoFieldElement[][] others = others();
    AleoFieldElement[][] backwards = FieldMatrix.transposed(FieldMatrix.inverse(others));
    AleoFieldElement[] row = tail(mixing[0]);
    AleoFieldElement[] column = tail(FieldMatrix.transposed(mixing)[0]);
    AleoFieldElement[][] power = others;
    for (int round = PARTIAL_ROUNDS - 1; round >= 0; round--) {
      row = FieldMatrix.times(backwards, row);
      rows[round] = row;
      columns[round] = column;
      column = FieldMatrix.times(others, column);
      power = round == 0 ? power : FieldMatrix.product(power, others);
    }
    return power;
  }

  /** The part of the matrix without the first row and column. */
  private AleoFieldElement[][] others() {
    return Arrays.stream(mixing)
        .skip(1)
        .map(PoseidonConstants::tail)
        .toArray(AleoFieldElement[][]::new);
  }

  /** A matrix for the others as one for all elements, which leaves the first as it is. */
  private static AleoFieldElement[][] bordered(AleoFieldElement[][] others) {
    AleoFieldElement[][] result = new AleoFieldElement[others.length + 1][others.length + 1];
    for (AleoFieldElement[] row : result) {
      Arrays.fill(row, AleoFieldElement.ZERO);
    }
    result[0][0] = AleoFieldElement.ONE;
    for (int i = 0; i < others.length; i++) {
      System.arraycopy(others[i], 0, result[i + 1], 1, others.length);
    }
    return result;
  }

  private static AleoFieldElement[] tail(AleoFieldElement[] row) {
    return Arrays.copyOfRange(row, 1, row.length);
  }
}
