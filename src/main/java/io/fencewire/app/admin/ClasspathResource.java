package io.fencewire.app.admin;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Reads resources from the jar. */
final class ClasspathResource {
  private ClasspathResource() {}

  /** Reads a required resource. A relative name is resolved against this package. */
  static byte[] bytes(String name) {
    try (InputStream in = ClasspathResource.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("the jar of Fencewire is damaged: it has no " + name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
