package io.fencewire.bus;

import io.fencewire.bus.message.DirectMessage.ServicesChanged;
import io.fencewire.peer.Service;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The services of a node without a cluster. An edge node tells them to its hubs. */
public final class ServiceRegistry {
  private final NodeBus bus;
  private final LocalCallRegistry calls;
  private final LocalMap<String, Entry> entries;

  private record Entry(Service service, Object owner) implements Shareable {}

  ServiceRegistry(Vertx vertx, NodeBus bus) {
    this.bus = bus;
    this.calls = LocalCallRegistry.of(vertx);
    this.entries = vertx.sharedData().getLocalMap("fencewire.services");
  }

  /** Lists a service until its consumer, one of {@link NodeBus#serve}, is unregistered. */
  public <T> MessageConsumer<T> add(Service service, MessageConsumer<T> consumer) {
    if (!bus.isClustered()
        && (!TopicMessage.isInternal(service.topic())
            || EnrollerEntry.nameIn(service.topic()) != null)) {
      Entry entry = new Entry(service, consumer);
      entries.put(key(consumer.address()), entry);
      calls.add(consumer, () -> {
        entries.remove(key(consumer.address()), entry);
        changed();
      });
      changed();
    }
    return consumer;
  }

  /** Sets what the node offers as a replica; null for nothing. */
  public void setReplicaOffer(@Nullable Service offer) {
    if (offer == null) {
      entries.remove(key(""));
    } else {
      entries.put(key(""), new Entry(offer, offer));
    }
    changed();
  }

  /** That offer, or null. */
  public @Nullable Service replicaOffer() {
    Entry entry = entries.get(key(""));
    return entry == null ? null : entry.service;
  }

  /** All of them. */
  public List<Service> list() {
    String prefix = key("");
    return entries.entrySet().stream()
        .filter(one -> one.getKey().startsWith(prefix))
        .map(one -> one.getValue().service)
        .toList();
  }

  private String key(String address) {
    return bus.addresses().node() + '\0' + address;
  }

  private void changed() {
    bus.publishHere(bus.addresses().services(), new ServicesChanged());
  }
}
