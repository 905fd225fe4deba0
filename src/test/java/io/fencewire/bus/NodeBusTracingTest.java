package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** A tracer is told to ignore the node's own traffic. */
class NodeBusTracingTest {
  @Test
  void aStartingNodeAsksForNoSpan() {
    Set<TracingPolicy> policies = ConcurrentHashMap.newKeySet();
    VertxTracer<Object, Object> tracer = new VertxTracer<>() {
      @Override
      public <R> Object sendRequest(
          Context context,
          SpanKind kind,
          TracingPolicy policy,
          R request,
          String operation,
          BiConsumer<String, String> headers,
          TagExtractor<R> tags) {
        policies.add(policy);
        return policy;
      }
    };
    Vertx vertx = Vertx.builder().withTracer(options -> tracer).build();
    try {
      Fencewire.start(vertx).await().network().peers().await();

      assertThat(policies).containsExactly(TracingPolicy.IGNORE);
    } finally {
      vertx.close().await();
    }
  }
}
