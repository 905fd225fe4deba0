package io.fencewire.assembly;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.MemberMessage.PolicyNotice;
import io.fencewire.bus.message.RoleAnswer.Identified;
import io.fencewire.bus.message.RoleQuestion.AskIdentity;
import io.fencewire.options.ConfigurationException;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that all JVMs of a node use the same key, and are in the same private network or in none. Peers see one node, and two identities of one
 * node would connect to each other. A starting JVM asks a running one. After a timeout it starts
 * anyway: a hung JVM must not block the others, and the servers compare their identities later.
 */
public record ClusterIdentityCheck(NodeBus bus, PeerId own, Bytes privateNetwork) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterIdentityCheck.class);
  private static final long ANSWER_MILLIS = 1_500;
  private static final int TRIES = 2;

  /**
   * Fails with {@link ConfigurationException} if the node has another key; else answers later JVMs.
   *
   * @param leave stops this JVM's part of the node, if only the others turn out to have a policy
   */
  public Future<Void> begin(Runnable leave) {
    if (!bus.isClustered()) {
      return answer();
    }
    return ask(TRIES)
        .compose(agreed -> answer())
        .compose(listening -> privateNetwork.size() > 0 ? Future.succeededFuture() : watch(leave));
  }

  /** The admin port asks too, also without a cluster. */
  private Future<Void> answer() {
    return bus.listen(bus.addresses().identity(), message -> {
          if (message.body() instanceof AskIdentity) {
            NodeBus.answer(message, new Identified(own, privateNetwork));
          }
        })
        .completion();
  }

  private Future<Void> watch(Runnable leave) {
    return bus.listen(bus.addresses().policies(), message -> {
          if (message.body() instanceof PolicyNotice) {
            LOG.error(
                "Node '{}' is in a private network, and this JVM has no network.invitation; it stops",
                bus.addresses().node());
            leave.run();
          }
        })
        .completion();
  }

  private Future<Void> ask(int tries) {
    return bus.ask(bus.addresses().identity(), new AskIdentity(), ANSWER_MILLIS, Identified.class)
        .transform(answer -> {
          if (answer.succeeded()) {
            return compare(answer.result().identity())
                .compose(same -> compareNetwork(answer.result().privateNetwork()));
          }
          if (NodeBus.isAbsence(answer.cause())) {
            return Future.succeededFuture();
          }
          if (tries > 1) {
            return ask(tries - 1);
          }
          LOG.warn(
              "Identity check of node '{}' got no reply from its other JVMs within {} ms; starting anyway",
              bus.addresses().node(),
              TRIES * ANSWER_MILLIS);
          return Future.succeededFuture();
        });
  }

  /** A JVM without the policy would admit strangers to the whole node. */
  private Future<Void> compareNetwork(Bytes theirs) {
    return theirs.equals(privateNetwork)
        ? Future.succeededFuture()
        : Future.failedFuture(
            new ConfigurationException(
                "node '" + bus.addresses().node()
                    + "' runs in this cluster in another network: all JVMs of a node need the same network.invitation"));
  }

  private Future<Void> compare(PeerId theirs) {
    return theirs.equals(own)
        ? Future.succeededFuture()
        : Future.failedFuture(new ConfigurationException("node '"
            + bus.addresses().node()
            + "' runs in this cluster with the identity " + theirs + ", and the key of this JVM is"
            + " that of " + own + ": all JVMs of a node need the same key; copy the file that 'key'"
            + " names, or give this node another name with 'node'"));
  }
}
