package io.fencewire.protocol.identity.ed25519;

import static io.fencewire.protocol.identity.ed25519.SignatureVerifierCache.GENUINE_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;

/** Which signers have a table, and for how long. */
class SignatureVerifierCacheTest {
  private static final byte[] MESSAGE = {1, 2, 3};
  private static final int TABLES_MAX = 8;

  private final Random random = new Random(1);
  private final SignatureVerifierCache signers = new SignatureVerifierCache(TABLES_MAX);

  @Test
  void aSignerIsKnownFromItsEighthGenuineSignatureOn() {
    Signer alice = new Signer();
    Signer bob = new Signer();
    for (int i = 0; i < GENUINE_MIN; i++) {
      assertThat(isKnown(alice)).as("after %d", i).isFalse();
      signers.noteGenuine(alice.peer);
    }
    assertThat(isKnown(alice)).isTrue();
    assertThat(isKnown(bob)).isFalse();
    assertThat(signers.confirms(alice.peer, MESSAGE, bob.signature)).isFalse();
    assertThat(signers.confirms(alice.peer, new byte[0], alice.signature)).isFalse();
  }

  @Test
  void onlyASignerWithAQuarterOfTheChecksGetsAWideTable() {
    Signer alice = learn(1).get(0);
    Signer bob = new Signer();
    for (int others : new int[] {4, 3}) {
      for (int i = 0; i < SignatureVerifierCache.BUSY_CHECKS; i++) {
        for (int j = 0; j < others; j++) {
          isKnown(bob);
        }
        isKnown(alice);
      }
      assertThat(signers.hasWideTable(alice.peer)).isEqualTo(others == 3);
    }
    assertThat(isKnown(alice)).isTrue();
    assertThat(signers.confirms(alice.peer, new byte[0], alice.signature)).isFalse();
  }

  @Test
  void theOneThatWasSilentForLongestGivesWay() {
    List<Signer> known = learn(TABLES_MAX);
    assertThat(known).allMatch(this::isKnown);
    isKnown(known.get(0));
    Signer next = learn(1).get(0);
    assertThat(isKnown(next)).isTrue();
    assertThat(known).filteredOn(signer -> !isKnown(signer)).containsExactly(known.get(1));
  }

  /** Else each of them would cost a table at each eighth signature, and none would be of use. */
  @Test
  void ofMoreThanThereIsRoomForThatTakeTurnsTheFirstAreKept() {
    List<Signer> all = new ArrayList<>();
    for (int i = 0; i < TABLES_MAX + 3; i++) {
      all.add(new Signer());
    }
    for (int round = 0; round < 2 * GENUINE_MIN; round++) {
      for (Signer signer : all) {
        if (!isKnown(signer)) {
          signers.noteGenuine(signer.peer);
        }
      }
    }
    assertThat(all.subList(0, TABLES_MAX)).allMatch(this::isKnown);
    assertThat(all.subList(TABLES_MAX, all.size())).noneMatch(this::isKnown);
  }

  @Test
  void severalThreadsMayAskAndTellAtOnce() throws Exception {
    int threads = 4;
    List<Signer> all = new ArrayList<>();
    for (int i = 0; i < TABLES_MAX; i++) {
      all.add(new Signer());
    }
    CyclicBarrier start = new CyclicBarrier(threads);
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      List<Future<Boolean>> ends = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        ends.add(pool.submit(() -> {
          start.await();
          return learnAll(all);
        }));
      }
      for (Future<Boolean> end : ends) {
        assertThat(end.get()).isTrue();
      }
    } finally {
      pool.shutdown();
    }
  }

  /** True once all are known, and none was confirmed that is not genuine. */
  private boolean learnAll(List<Signer> all) {
    boolean areKnown = false;
    boolean areRight = true;
    while (!areKnown) {
      areKnown = true;
      for (Signer signer : all) {
        if (!isKnown(signer)) {
          areKnown = false;
          signers.noteGenuine(signer.peer);
        }
        areRight &= !signers.confirms(signer.peer, new byte[1], signer.signature);
      }
    }
    return areRight;
  }

  private List<Signer> learn(int count) {
    List<Signer> learnt = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Signer signer = new Signer();
      for (int j = 0; j < GENUINE_MIN; j++) {
        isKnown(signer); // as each signature is asked about first
        signers.noteGenuine(signer.peer);
      }
      learnt.add(signer);
    }
    return learnt;
  }

  private boolean isKnown(Signer signer) {
    return signers.confirms(signer.peer, MESSAGE, signer.signature);
  }

  private final class Signer {
    private final PeerId peer;
    private final byte[] signature;

    private Signer() {
      byte[] seed = new byte[Ed25519.SECRET_KEY_SIZE];
      random.nextBytes(seed);
      byte[] key = new byte[Ed25519.PUBLIC_KEY_SIZE];
      Ed25519.generatePublicKey(seed, 0, key, 0);
      peer = PeerId.of(key);
      signature = new byte[Ed25519.SIGNATURE_SIZE];
      Ed25519.sign(seed, 0, MESSAGE, 0, MESSAGE.length, signature, 0);
    }
  }
}
