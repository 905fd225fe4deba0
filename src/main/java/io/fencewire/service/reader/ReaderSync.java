package io.fencewire.service.reader;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.AskReaders;
import io.fencewire.bus.message.ReaderMessage.DeleteReader;
import io.fencewire.bus.message.ReaderMessage.Done;
import io.fencewire.bus.message.ReaderMessage.ReaderChanges;
import io.fencewire.bus.message.ReaderMessage.ReaderList;
import io.fencewire.bus.message.ReaderMessage.Refusal;
import io.fencewire.storage.file.FailureLog;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Keeps the named readers equal in the JVMs of a node. Each sends its changes every second. It asks
 * for the whole state when it joins, before it uses a name, and when a digest shows a difference.
 */
final class ReaderSync {
  private static final long FETCH_TIMEOUT_MILLIS = 2_000;
  private static final long CHANGE_TIMEOUT_MILLIS = 30_000;

  /** An idle reader's digest is sent so often, because the bus may lose a change. */
  private static final int DIGEST_SECONDS = 15;

  private final NodeBus bus;
  private final ReaderRegistry readers;
  private final FailureLog failures;
  private final LongSupplier wallMillis;
  private final Set<String> askedJvms = new HashSet<>();

  ReaderSync(NodeBus bus, ReaderRegistry readers, FailureLog failures, LongSupplier wallMillis) {
    this.bus = bus;
    this.readers = readers;
    this.failures = failures;
    this.wallMillis = wallMillis;
  }

  void everySecond(long second) {
    List<String> others = otherJvms();
    askedJvms.retainAll(others);
    for (String jvm : others) {
      if (askedJvms.add(jvm)) {
        fetch(jvm, new AskReaders("", "")).onFailure(problem -> askedJvms.remove(jvm));
      }
    }
    for (ReaderStore store : readers.stores()) {
      boolean isForced = second % DIGEST_SECONDS == 0 && store.needsDigest();
      ReaderChanges changes = store.takeChanges(bus.jvm(), isForced, wallMillis.getAsLong());
      if (changes != null) {
        others.forEach(jvm -> bus.tell(listener(jvm), changes));
      }
    }
  }

  /** Takes in what the other JVMs know of a reader. Fails if one does not answer. */
  Future<?> fetch(String topic, String name) {
    return Future.join(
        otherJvms().stream().map(jvm -> fetch(jvm, new AskReaders(topic, name))).toList());
  }

  /** Completes when the other JVMs have the changes of a reader. */
  Future<?> send(ReaderStore store) {
    return send(store, CHANGE_TIMEOUT_MILLIS);
  }

  Future<?> send(ReaderStore store, long timeoutMillis) {
    return askAll(
        Objects.requireNonNull(store.takeChanges(bus.jvm(), true, wallMillis.getAsLong())),
        timeoutMillis);
  }

  /** Deletes a reader in the other JVMs. */
  Future<?> delete(String topic, String name) {
    return askAll(new DeleteReader(topic, name), CHANGE_TIMEOUT_MILLIS);
  }

  private Future<?> askAll(ReaderMessage request, long timeoutMillis) {
    return Future.all(
        otherJvms().stream().map(jvm -> ask(jvm, request, timeoutMillis)).toList());
  }

  private List<String> otherJvms() {
    return bus.members().stream().filter(jvm -> !jvm.equals(bus.jvm())).sorted().toList();
  }

  private NodeBus.RemoteListener listener(String jvm) {
    return new NodeBus.RemoteListener(jvm, bus.addresses().readers(jvm));
  }

  /** A JVM that does not run the node has no readers. */
  private Future<ReaderMessage> ask(String jvm, ReaderMessage request, long timeoutMillis) {
    return bus.ask(listener(jvm), request, timeoutMillis, ReaderMessage.class)
        .compose(
            reply -> reply instanceof Refusal refusal
                ? Future.failedFuture(new IllegalStateException(refusal.reason()))
                : Future.succeededFuture(reply),
            problem -> NodeBus.isAbsence(problem)
                ? Future.succeededFuture(new ReaderList(List.of()))
                : Future.failedFuture(problem));
  }

  private Future<?> fetch(String jvm, AskReaders request) {
    return ask(jvm, request, FETCH_TIMEOUT_MILLIS)
        .compose(list -> Future.all(
                ((ReaderList) list).readers().stream().map(readers::merge).toList())
            .onFailure(problem -> failures.report(ReaderStore.SAVE, problem)));
  }

  /** Handles a message of another JVM. */
  Future<ReaderMessage> handle(ReaderMessage message) {
    if (message instanceof ReaderChanges changes) {
      return merge(changes).map(new Done(1));
    }
    if (message instanceof DeleteReader delete) {
      return readers.delete(delete.topic(), delete.name()).map(new Done(1));
    }
    AskReaders ask = (AskReaders) message;
    Stream<ReaderStore> some = ask.name().isEmpty()
        ? readers.stores().stream()
        : Stream.ofNullable(readers.find(ask.topic(), ask.name()));
    return Future.succeededFuture(
        new ReaderList(some.map(store -> store.progress(wallMillis.getAsLong())).toList()));
  }

  /** If the fetch fails, the sender's next changes cause another. */
  private Future<?> merge(ReaderChanges sent) {
    AskReaders whole = new AskReaders(sent.changes().topic(), sent.changes().name());
    ReaderStore store = readers.find(whole.topic(), whole.name());
    if (store == null || !store.merge(sent, wallMillis.getAsLong())) {
      return fetch(sent.jvm(), whole);
    }
    readers.changed(store);
    return Future.succeededFuture();
  }
}
