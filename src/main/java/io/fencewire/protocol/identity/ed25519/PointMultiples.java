package io.fencewire.protocol.identity.ed25519;

import java.math.BigInteger;

/**
 * Multiples of one point of prime order, for multiplication with signed combs.
 *
 * <p>An odd factor is a sum of ±2^i, for each i below 264. These signs form 12 rows of 22 columns. A
 * comb covers some rows, and has an entry for each choice of their signs. So a column costs one
 * doubling, and one addition for each comb. Opposite choices share an entry.
 */
final class PointMultiples {
  /** The order of the group that the base point generates. */
  static final BigInteger ORDER =
      BigInteger.ONE.shiftLeft(252).add(new BigInteger("27742317777372353535851937790883648493"));

  private static final int ROWS = 12;
  private static final int COLUMNS = 22;
  private static final int ENTRY = 3 * FieldElement.LIMBS;

  private final int teeth;

  /** How many entries a comb has. */
  private final int half;

  private final long[] entries;

  /** @param teeth how many rows a comb covers: 6 (8 KB) or 12 (246 KB) */
  PointMultiples(Ed25519Point point, int teeth) {
    this.teeth = teeth;
    this.half = 1 << (teeth - 1);
    Ed25519Point[] rows = new Ed25519Point[ROWS];
    rows[0] = point;
    for (int row = 1; row < ROWS; row++) {
      rows[row] = rows[row - 1].plus(rows[row - 1]);
      for (int column = 1; column < COLUMNS; column++) {
        rows[row].twice();
      }
    }
    // Bit n of an index is set if the comb's row n is positive. Its last row is always negative.
    Ed25519Point[] all = new Ed25519Point[ROWS / teeth * half];
    for (int comb = 0; comb < ROWS / teeth; comb++) {
      Ed25519Point sum = new Ed25519Point();
      for (int tooth = 0; tooth < teeth; tooth++) {
        sum = sum.plus(rows[comb * teeth + tooth]);
      }
      int first = comb * half;
      all[first] = sum.negated();
      for (int tooth = 0; tooth < teeth - 1; tooth++) {
        Ed25519Point row = rows[comb * teeth + tooth];
        Ed25519Point step = row.plus(row);
        for (int i = first; i < first + (1 << tooth); i++) {
          all[i + (1 << tooth)] = all[i].plus(step);
        }
      }
    }
    this.entries = new long[all.length * ENTRY];
    store(all);
  }

  /** Divides 1 by all Z at once: by their product, from which each is then taken out again. */
  private void store(Ed25519Point[] all) {
    FieldElement[] before = new FieldElement[all.length];
    FieldElement product = new FieldElement();
    product.set(1, 0, 0, 0, 0);
    for (int i = 0; i < all.length; i++) {
      before[i] = new FieldElement();
      before[i].set(product);
      product.setProduct(product, all[i].z);
    }
    FieldElement oneByProduct = new FieldElement();
    ModularInverse.invert(oneByProduct, product);
    FieldElement oneByZ = new FieldElement();
    for (int i = all.length - 1; i >= 0; i--) {
      oneByZ.setProduct(oneByProduct, before[i]);
      oneByProduct.setProduct(oneByProduct, all[i].z);
      all[i].store(oneByZ, entries, i * ENTRY);
    }
  }

  /** Returns aP + bQ, for factors from 0 to 2^256. The two products share their doublings. */
  static Ed25519Point sum(BigInteger a, PointMultiples p, BigInteger b, PointMultiples q) {
    int[] ofA = columns(a);
    int[] ofB = columns(b);
    Ed25519Point sum = new Ed25519Point();
    for (int column = COLUMNS - 1; column >= 0; column--) {
      p.addColumn(sum, ofA[column]);
      q.addColumn(sum, ofB[column]);
      if (column > 0) {
        sum.twice();
      }
    }
    return sum;
  }

  /** For each column, its positive rows as bits. The signs of an odd k are the bits of (k - 1) / 2 + 2^263. */
  private static int[] columns(BigInteger factor) {
    BigInteger odd = factor.testBit(0) ? factor : factor.add(ORDER);
    BigInteger signs = odd.shiftRight(1).setBit(ROWS * COLUMNS - 1);
    int[] columns = new int[COLUMNS];
    for (int row = 0; row < ROWS; row++) {
      int bits = signs.shiftRight(row * COLUMNS).intValue();
      for (int column = 0; column < COLUMNS; column++) {
        columns[column] |= ((bits >> column) & 1) << row;
      }
    }
    return columns;
  }

  private void addColumn(Ed25519Point sum, int column) {
    for (int row = 0, first = 0; row < ROWS; row += teeth, first += half) {
      int signs = column >> row;
      boolean isOpposite = (signs & half) != 0;
      int index = (isOpposite ? ~signs : signs) & (half - 1);
      sum.add(entries, (first + index) * ENTRY, isOpposite);
    }
  }
}
