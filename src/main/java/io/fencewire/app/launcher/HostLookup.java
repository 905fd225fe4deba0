package io.fencewire.app.launcher;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** Classifies a host by its resolved addresses. A lookup that takes over 2 s fails the check. */
final class HostLookup {
  private static final long LOOKUP_SECONDS = 2;

  private HostLookup() {}

  /** Whether all addresses of the host are local or wildcard addresses. */
  static boolean areHere(String host) {
    return all(host, HostLookup::isHere);
  }

  /** Whether all addresses of the host are loopback addresses. */
  static boolean areLoopback(String host) {
    return all(host, InetAddress::isLoopbackAddress);
  }

  private static boolean all(String host, Predicate<InetAddress> rule) {
    try {
      InetAddress[] addresses = CompletableFuture.supplyAsync(
              () -> lookUp(host), HostLookup::startThread)
          .get(LOOKUP_SECONDS, TimeUnit.SECONDS);
      return addresses.length > 0 && Arrays.stream(addresses).allMatch(rule);
    } catch (ExecutionException | TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Empty for an unknown name, and for a blank one, which the JDK would resolve to loopback. */
  private static InetAddress[] lookUp(String host) {
    try {
      return host.isBlank() ? new InetAddress[0] : InetAddress.getAllByName(host);
    } catch (IOException unknown) {
      return new InetAddress[0];
    }
  }

  private static boolean isHere(InetAddress address) {
    try {
      return address.isAnyLocalAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException e) {
      return false;
    }
  }

  /** In the common pool, a lookup that hangs could delay the next one. */
  private static void startThread(Runnable lookup) {
    Thread thread = new Thread(lookup, "fencewire-lookup");
    thread.setDaemon(true);
    thread.start();
  }
}
