package io.fencewire.protocol.identity.aleo;

import java.math.BigInteger;

/**
 * The generator G of accounts and signatures, and its multiples from which a product with any
 * scalar is a sum: for each four bits of a scalar the 16 multiples that they can stand for.
 *
 * <p>A product takes the same steps for every scalar: each row is read whole, and the multiple is
 * picked with masks. As with {@link AleoFieldElement}, that is a property of the source, not of machine code.
 */
final class GeneratorTable {
  /** Hashed to the curve from "AleoAccountEncryptionAndSignatureScheme0 in 1". */
  private static final AleoPoint GENERATOR = AleoPoint.of(
      AleoFieldElement.of(new BigInteger(
          "522678458525321116977504528531602186870683848189190546523208313015552693483")),
      AleoFieldElement.of(new BigInteger(
          "4625467284263880392848236339834904393692054417272076479096796531274999498606")));

  private static final int DIGIT_BITS = 4;
  private static final int DIGITS = 1 << DIGIT_BITS;
  private static final Row[] ROWS = rows();

  private GeneratorTable() {}

  /** The product of G with a scalar. */
  static AleoPoint times(AleoScalar scalar) {
    byte[] bytes = scalar.encode();
    AleoPoint sum = AleoPoint.NEUTRAL;
    for (int i = 0; i < ROWS.length; i++) {
      int digit = bytes[i / 2] >>> (i % 2 * DIGIT_BITS) & (DIGITS - 1);
      sum = sum.plus(ROWS[i].select(digit));
    }
    return sum;
  }

  private static Row[] rows() {
    Row[] rows = new Row[(AleoScalar.MODULUS.bitLength() + DIGIT_BITS - 1) / DIGIT_BITS];
    AleoPoint step = GENERATOR;
    for (int i = 0; i < rows.length; i++) {
      AleoPoint[] multiples = new AleoPoint[DIGITS];
      multiples[0] = AleoPoint.NEUTRAL;
      for (int digit = 1; digit < DIGITS; digit++) {
        multiples[digit] = multiples[digit - 1].plus(step);
      }
      rows[i] = Row.of(multiples);
      step = multiples[DIGITS - 1].plus(step);
    }
    return rows;
  }

  /** The multiples for one digit, coordinate by coordinate. */
  private static final class Row {
    private final AleoFieldElement[] sums = new AleoFieldElement[DIGITS];
    private final AleoFieldElement[] differences = new AleoFieldElement[DIGITS];
    private final AleoFieldElement[] products = new AleoFieldElement[DIGITS];
    private final AleoFieldElement[] twiceZs = new AleoFieldElement[DIGITS];

    private static Row of(AleoPoint[] multiples) {
      Row row = new Row();
      for (int digit = 0; digit < DIGITS; digit++) {
        AleoPoint.Addend multiple = multiples[digit].addend();
        row.sums[digit] = multiple.sum();
        row.differences[digit] = multiple.difference();
        row.products[digit] = multiple.product();
        row.twiceZs[digit] = multiple.twiceZ();
      }
      return row;
    }

    private AleoPoint.Addend select(int digit) {
      return new AleoPoint.Addend(
          AleoFieldElement.select(sums, digit),
          AleoFieldElement.select(differences, digit),
          AleoFieldElement.select(products, digit),
          AleoFieldElement.select(twiceZs, digit));
    }
  }
}
