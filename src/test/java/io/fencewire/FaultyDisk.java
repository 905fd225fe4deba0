package io.fencewire;

import io.fencewire.storage.file.StorageDirectory;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Predicate;

/** Wraps a disk so that chosen operations fail. A proxy, so that no operation is left out. */
public final class FaultyDisk {
  static final String ERROR = "injected I/O error";

  private FaultyDisk() {}

  /** The predicate gets each operation that can fail, with its file's suffix: "fsync log". */
  public static StorageDirectory wrap(StorageDirectory disk, Predicate<String> fails) {
    return wrap(StorageDirectory.class, disk, "folder", fails);
  }

  /** Starts a node on such a disk. */
  public static Node start(Vertx vertx, FencewireOptions options, Predicate<String> fails) {
    NodeVerticle verticle = new NodeVerticle(options);
    verticle.wrapDisk(disk -> wrap(disk, fails));
    String id = PrivateNetworkFixture.await(vertx.deployVerticle(verticle));
    return new Node(vertx, verticle.name(), verticle, id);
  }

  private static <T> T wrap(Class<T> type, Object target, String file, Predicate<String> fails) {
    return type.cast(Proxy.newProxyInstance(
        type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
          if (method.getName().equals("readAt")) { // it fails as a read
            return InvocationHandler.invokeDefault(proxy, method, args);
          }
          String suffix = args != null && args[0] instanceof String name
              ? name.substring(name.lastIndexOf('.') + 1)
              : file;
          try {
            if (method.getExceptionTypes().length > 0
                && fails.test(method.getName() + " " + suffix)) {
              if (method.getName().equals("close")) { // a failed close still releases the file
                method.invoke(target, args);
              }
              throw new IOException(ERROR);
            }
            Object result = method.invoke(target, args);
            return result instanceof StorageDirectory.Input
                    || result instanceof StorageDirectory.Output
                ? wrap(method.getReturnType(), result, suffix, fails)
                : result;
          } catch (InvocationTargetException problem) {
            throw problem.getCause();
          }
        }));
  }
}
