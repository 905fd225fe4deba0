package io.fencewire.spring;

import io.fencewire.Node;
import io.fencewire.assembly.NodeAccess;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Drains each {@link Node} bean before Spring destroys any bean, so running jobs still have their database. The node can
 * publish until it is destroyed itself. Spring Boot finds this class through {@code META-INF/spring.factories}.
 */
final class SpringNodeDrainer
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  @Override
  public void initialize(ConfigurableApplicationContext context) {
    DrainLifecycle lifecycle = new DrainLifecycle(context);
    context.getBeanFactory().registerSingleton(SpringNodeDrainer.class.getName(), lifecycle);
    context.addApplicationListener(event -> {
      if (event instanceof ContextClosedEvent closed && closed.getSource().equals(context)) {
        lifecycle.isDue = true;
      }
    });
  }

  /** It counts as running only once the context closes: a context that merely stops may start again, but a drain is final. */
  private static final class DrainLifecycle implements SmartLifecycle {
    private final ConfigurableApplicationContext context;
    private volatile boolean isDue;

    private DrainLifecycle(ConfigurableApplicationContext context) {
      this.context = context;
    }

    @Override
    public void start() {
      // A node runs as soon as its bean exists.
    }

    @Override
    public void stop() {
      isDue = false;
      List<Future<Void>> drains = Stream.of(context.getBeanNamesForType(Node.class, false, false))
          .map(context.getBeanFactory()::getSingleton)
          .filter(Node.class::isInstance)
          .map(NodeAccess::drain)
          .toList();
      if (!Context.isOnVertxThread()) {
        Future.join(drains).await();
      }
    }

    @Override
    public boolean isRunning() {
      return isDue;
    }

    /** After the web server, whose last requests may need the node's handlers, and before executors and pools. */
    @Override
    public int getPhase() {
      return DEFAULT_PHASE - 4_096;
    }
  }
}
