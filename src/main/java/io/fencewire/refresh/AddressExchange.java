package io.fencewire.refresh;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.refresh.ConnectedPeers.Peer;
import io.fencewire.refresh.PeerSelector.Answer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Peer exchange: requests addresses from peers, and replies to their requests. It advertises the
 * listen addresses of its peers, and others only if this node has reached them.
 */
final class AddressExchange {
  /** Addresses in one reply: their number must fit into a byte. */
  static final int ANSWER_MAX = 255;

  /** Peers asked at a time. */
  static final int ASKED_MAX = 3;

  /** The pauses before the same peer is asked again. Only a new node learns much by asking. */
  private static final List<Integer> PAUSE_SECONDS = List.of(5, 10, 20, 320);

  /** How long a request waits for a snapshot that shows its peer. */
  static final long REQUEST_NANOS = 5_000_000_000L;

  /** Pending requests; further ones are dropped. */
  static final int QUESTIONS_MAX = 1_024;

  private final AddressBook book;
  private final AddressRules rules;
  private final ConnectedPeers peers;
  private final RandomGenerator random;

  private final Map<PeerId, Asked> lastAsked = new HashMap<>();
  private final Map<ConnectionToken, Long> questions = new LinkedHashMap<>();
  private long asks;
  private long answers;
  private long unanswered; // too many asked at a time, or the peer was gone
  private long addressesRefused; // not allowed, or the book was full

  AddressExchange(
      AddressBook book, AddressRules rules, ConnectedPeers peers, RandomGenerator random) {
    this.book = book;
    this.rules = rules;
    this.peers = peers;
    this.random = random;
  }

  /** Chooses a few LIVE peers to ask, none that was asked lately. Edge nodes are the last resort. */
  List<ConnectionToken> ask(long now) {
    lastAsked.keySet().removeIf(peer -> !peers.isConnected(peer));
    List<Peer> free = peers.live().stream()
        .filter(peer -> !peer.isEdge() || !peers.hasFullNode())
        .filter(peer ->
            !lastAsked.containsKey(peer.id()) || lastAsked.get(peer.id()).isOver(now))
        .toList();
    List<Peer> chosen = RandomSample.draw(free, ASKED_MAX, random);
    chosen.forEach(peer ->
        lastAsked.merge(peer.id(), new Asked(0, now), (before, first) -> before.again(now)));
    asks += chosen.size();
    return chosen.stream().map(Peer::token).toList();
  }

  /** Queues a peer's request for addresses: the peer may be newer than the last snapshot. */
  void peerAsked(ConnectionToken token, long now) {
    if (questions.size() < QUESTIONS_MAX) {
      questions.putIfAbsent(token, now);
    } else {
      unanswered++;
    }
  }

  /** The replies to the pending requests of peers that the last snapshot shows. */
  List<Answer> answers(long now) {
    List<Answer> given = new ArrayList<>();
    questions.entrySet().removeIf(question -> {
      Optional<Peer> asker = peers.find(question.getKey());
      asker.ifPresent(peer -> given.add(new Answer(peer.token(), addressesFor(peer, now))));
      boolean late = asker.isEmpty() && now - question.getValue() >= REQUEST_NANOS;
      unanswered += late ? 1 : 0;
      return late || asker.isPresent();
    });
    answers += given.size();
    return given;
  }

  /** Addresses at random, of LIVE peers and of those we have reached lately. */
  private List<ListenAddress> addressesFor(Peer asker, long now) {
    if (peers.isGateway() && asker.isEdge()) {
      return List.of(); // a device that dials a hub too doubles the traffic of the uplink
    }
    Set<ListenAddress> told = new LinkedHashSet<>();
    peers.fullNodes().forEach(peer -> told.add(peer.address()));
    told.addAll(book.fresh(now));
    told.removeIf(address -> !rules.mayTell(address, asker));
    return RandomSample.draw(told, ANSWER_MAX, random);
  }

  /** Handles the addresses that a peer advertises. */
  void peerTold(ConnectionToken token, List<ListenAddress> addresses, long now) {
    Optional<Peer> teller = peers.find(token);
    for (ListenAddress address : addresses) {
      boolean taken = teller.isPresent()
          && rules.mayBelieve(address, teller.get())
          && book.learn(address, teller.get().address().network(), now);
      addressesRefused += taken ? 0 : 1;
    }
  }

  /** Handles referrals from a dialled peer in this subnet; the server has checked them. */
  void referred(List<ListenAddress> others, String network, long now) {
    for (ListenAddress other : others) {
      addressesRefused += rules.mayDial(other) && book.learn(other, network, now) ? 0 : 1;
    }
  }

  /** How often a peer was asked again, and when it was last. */
  private record Asked(int times, long at) {
    private boolean isOver(long now) {
      return now - at >= PAUSE_SECONDS.get(times) * 1_000_000_000L;
    }

    private Asked again(long now) {
      return new Asked(Math.min(PAUSE_SECONDS.size() - 1, times + 1), now);
    }
  }

  /** The counters, by name. */
  Map<String, Long> counters() {
    return Map.of(
        "asks", asks,
        "answers", answers,
        "unanswered", unanswered,
        "addresses_refused", addressesRefused);
  }
}
