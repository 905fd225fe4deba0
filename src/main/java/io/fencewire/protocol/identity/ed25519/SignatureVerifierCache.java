package io.fencewire.protocol.identity.ed25519;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Confirms signatures of those that sign often, in a quarter of the time that Bouncy Castle takes.
 * For that it keeps a table of 8 KB for each of them, and a wider one for the busiest.
 * Several threads may use it at once: none waits while another one makes a table.
 */
public final class SignatureVerifierCache {
  private static final int TABLES_MIN = 2_048;

  /** The heap for each table. So the tables take a twelfth of it. */
  private static final long HEAP_BYTES_PER_TABLE = 96 * 1024;

  /** A table pays off after a few checks, so a peer that only shakes hands gets none. */
  static final int GENUINE_MIN = 8;

  /** A signer gets a wide table if so many of its checks in a row were a quarter of all, or more. */
  static final int BUSY_CHECKS = 2_048;

  static final int WIDE_TABLES_MAX = 4;

  private final Map<PeerId, PrecomputedVerifier> wide = new BoundedMap<>(WIDE_TABLES_MAX, true);
  private int tablesMax;
  private final Map<PeerId, Known> known = new LinkedHashMap<>(16, 0.75f, true);
  // Signers without a table, whose signatures are counted.
  private final BoundedMap<PeerId, Newcomer> newcomers = new BoundedMap<>(2 * TABLES_MIN, true);

  /** Counts the signatures that were asked about: the clock in here. */
  private long turn;

  private boolean isMaking;

  /** One for a whole JVM is best: its nodes hear the same signers. */
  public SignatureVerifierCache() {
    this(TABLES_MIN);
  }

  SignatureVerifierCache(int tablesMax) {
    this.tablesMax = tablesMax;
  }

  /** Allows as many tables as a heap of this size has space for. Returns their number. */
  public synchronized int fitHeap(long heapBytes) {
    tablesMax = (int) Math.max(tablesMax, Math.min(1 << 20, heapBytes / HEAP_BYTES_PER_TABLE));
    newcomers.growTo(2 * tablesMax);
    return tablesMax;
  }

  /**
   * Whether the signature is genuine beyond doubt. If not, Bouncy Castle has to decide.
   *
   * @param signature 64 bytes
   */
  public boolean confirms(PeerId signer, byte[] message, byte[] signature) {
    PrecomputedVerifier check = check(signer);
    if (check == null || !check.confirms(message, signature)) {
      return false;
    }
    if (hasBecomeBusy(signer)) {
      PrecomputedVerifier widened = check.widened();
      synchronized (this) {
        wide.put(signer, widened);
      }
    }
    return true;
  }

  private synchronized boolean hasBecomeBusy(PeerId signer) {
    Known found = known.get(signer);
    if (found == null || ++found.confirmed < BUSY_CHECKS) {
      return false;
    }
    long all = turn - found.countedSince;
    found.confirmed = 0;
    found.countedSince = turn;
    return all <= WIDE_TABLES_MAX * BUSY_CHECKS && !hasWideTable(signer);
  }

  synchronized boolean hasWideTable(PeerId signer) {
    return wide.containsKey(signer);
  }

  /**
   * Notes that a signature of this signer is genuine, and that Bouncy Castle finds its key valid. Now
   * and then that builds its table.
   */
  public void noteGenuine(PeerId signer) {
    if (!isDue(signer)) {
      return;
    }
    PrecomputedVerifier check = null;
    try {
      check = new PrecomputedVerifier(signer.toBytes());
    } finally {
      keep(signer, check);
    }
  }

  private synchronized @Nullable PrecomputedVerifier check(PeerId signer) {
    turn++;
    Known found = known.get(signer);
    if (found == null) {
      return null;
    }
    found.lastAsked = turn;
    return wide.getOrDefault(signer, found.check);
  }

  /**
   * One table is made at a time, so that many new signers don't take all threads. If there is no
   * place left, that of another signer is free only if it has been silent since this one was first
   * counted: else signers that take turns, one more than there are places, would cost
   * a new table again and again.
   */
  private synchronized boolean isDue(PeerId signer) {
    if (known.containsKey(signer)) {
      return false;
    }
    Newcomer newcomer = newcomers.computeIfAbsent(signer, first -> new Newcomer(turn));
    newcomer.genuine++;
    if (newcomer.genuine < GENUINE_MIN || isMaking) {
      return false;
    }
    newcomers.remove(signer);
    if (known.size() == tablesMax) {
      Iterator<Known> eldestFirst = known.values().iterator();
      if (eldestFirst.next().lastAsked >= newcomer.firstCounted) {
        return false;
      }
      eldestFirst.remove();
    }
    isMaking = true;
    return true;
  }

  private synchronized void keep(PeerId signer, @Nullable PrecomputedVerifier check) {
    isMaking = false;
    if (check != null) {
      known.put(signer, new Known(check, turn));
    }
  }

  private static final class Known {
    private final PrecomputedVerifier check;
    private long lastAsked;
    private long countedSince;
    private int confirmed;

    private Known(PrecomputedVerifier check, long lastAsked) {
      this.check = check;
      this.lastAsked = lastAsked;
      this.countedSince = lastAsked;
    }
  }

  private static final class Newcomer {
    private final long firstCounted;
    private int genuine;

    private Newcomer(long firstCounted) {
      this.firstCounted = firstCounted;
    }
  }
}
