package io.fencewire.protocol.identity.ed25519;

/**
 * Multiples of one point: for each digit that a factor can have, at each place, in base 2^width.
 * With them a multiplication is one addition a digit, and nothing is doubled. Digits are from
 * -2^(width - 1) to 2^(width - 1), so that only half of them need an entry.
 */
final class PointMultiples {
  private static final int FACTOR_BITS = 256;
  private static final int ENTRY = 3 * FieldElement.LIMBS;

  private final int width;

  /** How many entries a place has. */
  private final int half;

  private final long[] entries;

  /** @param width how many bits a digit has: 4 (61 KB) or 8 (491 KB) */
  PointMultiples(Ed25519Point point, int width) {
    this.width = width;
    this.half = 1 << (width - 1);
    Ed25519Point[] all = new Ed25519Point[FACTOR_BITS / width * half];
    Ed25519Point unit = point;
    for (int place = 0; place < all.length; place += half) {
      all[place] = unit;
      for (int i = place + 1; i < place + half; i++) {
        all[i] = all[i - 1].plus(unit);
      }
      Ed25519Point last = all[place + half - 1];
      unit = last.plus(last);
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

  /**
   * Adds the point times a factor to a sum.
   *
   * @param factor below 2^254, in 32 bytes, the lowest first
   */
  void addTo(Ed25519Point sum, byte[] factor) {
    int place = 0;
    int carry = 0;
    for (int bit = 0; bit < FACTOR_BITS; bit += width) {
      int digit = (factor[bit / 8] >> bit % 8 & (2 * half - 1)) + carry;
      carry = digit > half ? 1 : 0;
      digit -= 2 * half * carry;
      if (digit != 0) {
        sum.add(entries, (place + Math.abs(digit) - 1) * ENTRY, digit < 0);
      }
      place += half;
    }
  }
}
