package io.fencewire.junit5;

import io.fencewire.Preset;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test that gets a network of real nodes as its {@link Net} parameter. The nodes are fully
 * connected before the test, and stopped after it. It needs no {@code @Test}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Test
@ExtendWith(NetForTest.class)
public @interface FencewireTest {
  /** The initial number of nodes; at most 10. */
  int nodes() default 2;

  /** Starts one node for each of these presets, in a private network. It replaces {@link #nodes}. */
  Preset[] presets() default {};

  /** Whether the nodes persist their messages, for {@link Net#stopAll} and {@link Net#startAll}. */
  boolean keepsMessages() default false;

  /** Whether the network has an {@link Net#owner owner}, and admits only invited members. */
  boolean privateNetwork() default false;

  /** Makes the network private, with this policy format: 2 has read rights. With 0, {@link #privateNetwork} gives format 1. */
  int policyFormat() default 0;

  /** The configuration of every node, in JSON. For single nodes, use {@link Net#start(java.util.function.Consumer)}. */
  String options() default "{}";
}
