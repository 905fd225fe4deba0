package io.fencewire.protocol.identity.ed25519;

import static io.fencewire.protocol.identity.ed25519.FieldElement.LIMB_BITS;
import static io.fencewire.protocol.identity.ed25519.FieldElement.LIMB_MASK;

/**
 * Finds 1 / x modulo p with the division steps of Bernstein and Yang ("Fast constant-time gcd
 * computation and modular inversion", 2019), in a third of the time of the power x^(p - 2).
 *
 * <p>They are a way to find the greatest common divisor of f and g, of which f is odd, by a look at
 * the lowest bits alone: a step adds f to g or not, so that g is even, halves it, and sometimes lets
 * the two change places. So 51 steps can be worked out on single words, and what they come to, four
 * factors, is applied to the long numbers afterwards. Their 51 lowest bits are zero then, and are
 * dropped as a whole limb. It begins with f = p and g = x, and ends, after 15 rounds at the most,
 * with g = 0 and f = 1 or -1.
 */
final class ModularInverse {
  /** 1 / 19 modulo 2^51: each round of Newton's doubles the bits that are right, 3 at first. */
  private static final long ONE_BY_19 = oneBy19();

  private long delta = 1;

  // A round makes (fromF * f + fromG * g) / 2^51 the new f, and the same with the others the new g.
  private long fFromF;
  private long fFromG;
  private long gFromF;
  private long gFromG;

  private ModularInverse() {}

  /** Sets {@code result} to 1 / x; x is a product of field elements, and not 0. */
  static void invert(FieldElement result, FieldElement x) {
    ModularInverse round = new ModularInverse();
    FieldElement f = new FieldElement();
    f.set(LIMB_MASK - 18, LIMB_MASK, LIMB_MASK, LIMB_MASK, LIMB_MASK);
    FieldElement g = new FieldElement();
    g.set(x);
    g.carry();
    // Modulo p, f is always fByX * x, and g is gByX * x.
    FieldElement fByX = new FieldElement();
    FieldElement gByX = new FieldElement();
    gByX.set(1, 0, 0, 0, 0);
    FieldElement next = new FieldElement();
    while ((g.limb0 | g.limb1 | g.limb2 | g.limb3 | g.limb4) != 0) {
      round.step(lowest64(f), lowest64(g));
      combine(next, f, round.fFromF, g, round.fFromG, false);
      combine(g, f, round.gFromF, g, round.gFromG, false);
      f.set(next);
      combine(next, fByX, round.fFromF, gByX, round.fFromG, true);
      combine(gByX, fByX, round.gFromF, gByX, round.gFromG, true);
      fByX.set(next);
    }
    if (f.limb4 < 0) {
      next.set(0, 0, 0, 0, 0);
      fByX.setDifference(next, fByX);
    }
    fByX.carryAround();
    result.set(fByX);
  }

  private static long lowest64(FieldElement x) {
    return x.limb0 + (x.limb1 << LIMB_BITS);
  }

  /** 51 steps, as many at once as there are before f and g may change places again. */
  private void step(long lowestOfF, long lowestOfG) {
    long f = lowestOfF;
    long g = lowestOfG;
    long ff = 1;
    long fg = 0;
    long gf = 0;
    long gg = 1;
    int left = LIMB_BITS;
    while (true) {
      int zeros = Math.min(Long.numberOfTrailingZeros(g), left);
      g >>= zeros;
      ff <<= zeros; // instead of halves of the others
      fg <<= zeros;
      delta += zeros;
      left -= zeros;
      if (left == 0) {
        break;
      }
      if (delta > 0) { // f, g = g, -f
        delta = -delta;
        long old = f;
        f = g;
        g = -old;
        old = ff;
        ff = gf;
        gf = -old;
        old = fg;
        fg = gg;
        gg = -old;
      }
      // g + times * f ends in so many zeros. At most six, as 1 / f is f * (2 - f * f) modulo 64.
      int bits = (int) Math.min(Math.min(1 - delta, left), 6);
      long times = (g * f * (f * f - 2)) & ((1L << bits) - 1);
      g += times * f;
      gf += times * ff;
      gg += times * fg;
    }
    fFromF = ff;
    fFromG = fg;
    gFromF = gf;
    gFromG = gg;
  }

  /**
   * Sets {@code result} to (s * x + t * y) / 2^51. Upper and lower parts of the products are found
   * as in {@link FieldElement#setProduct}. The lowest limb comes out as 0; modulo p it does so once
   * the right multiple of p is added.
   */
  private static void combine(
      FieldElement result, FieldElement x, long s, FieldElement y, long t, boolean moduloP) {
    long s5 = s << 5;
    long t5 = t << 5;
    long upper0 = Math.multiplyHigh(s5, x.limb0 << 8) + Math.multiplyHigh(t5, y.limb0 << 8);
    long upper1 = Math.multiplyHigh(s5, x.limb1 << 8) + Math.multiplyHigh(t5, y.limb1 << 8);
    long upper2 = Math.multiplyHigh(s5, x.limb2 << 8) + Math.multiplyHigh(t5, y.limb2 << 8);
    long upper3 = Math.multiplyHigh(s5, x.limb3 << 8) + Math.multiplyHigh(t5, y.limb3 << 8);
    long upper4 = Math.multiplyHigh(s5, x.limb4 << 8) + Math.multiplyHigh(t5, y.limb4 << 8);
    long limb0 = s * x.limb0 + t * y.limb0 - (upper0 << LIMB_BITS);
    long limb1 = s * x.limb1 + t * y.limb1 - (upper1 << LIMB_BITS) + upper0;
    long limb2 = s * x.limb2 + t * y.limb2 - (upper2 << LIMB_BITS) + upper1;
    long limb3 = s * x.limb3 + t * y.limb3 - (upper3 << LIMB_BITS) + upper2;
    long limb4 = s * x.limb4 + t * y.limb4 - (upper4 << LIMB_BITS) + upper3;
    if (moduloP) { // add times * (2^255 - 19), where times has 51 bits with its sign
      long times = (limb0 * ONE_BY_19) << 13 >> 13;
      long upper = Math.multiplyHigh(times << 5, 19L << 8);
      limb0 -= 19 * times - (upper << LIMB_BITS);
      limb1 -= upper;
      upper4 += times;
    }
    result.set(limb1 + (limb0 >> LIMB_BITS), limb2, limb3, limb4, upper4);
    result.carry();
  }

  private static long oneBy19() {
    long inverse = 19;
    for (int right = 3; right < LIMB_BITS; right *= 2) {
      inverse *= 2 - 19 * inverse;
    }
    return inverse;
  }
}
