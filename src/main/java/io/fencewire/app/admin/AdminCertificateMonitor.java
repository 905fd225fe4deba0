package io.fencewire.app.admin;

import io.fencewire.app.admin.AdminCertificateLoader.Loaded;
import io.fencewire.options.AdminOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the admin port a renewed certificate, and reports one that clients will refuse. */
final class AdminCertificateMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(AdminCertificateMonitor.class);
  private static final long POLL_MILLIS = 5_000;

  private final Vertx vertx;
  private final AdminOptions options;
  private volatile Loaded current;
  private volatile String renewalFailure = "";
  private String logged = "";

  /** Reads the files, so it blocks. Fails if they are wrong. */
  AdminCertificateMonitor(Vertx vertx, AdminOptions options) {
    this.vertx = vertx;
    this.options = options;
    this.current = AdminCertificateLoader.load(vertx, options, null);
  }

  HttpServerOptions transport() {
    return new HttpServerOptions()
        .setSsl(true)
        .setSslEngineOptions(new AdminHandshakeLimiter())
        .setKeyCertOptions(current.pem());
  }

  /** Polls the files until the calling verticle is undeployed. Open connections keep their certificate. */
  void watch(HttpServer server) {
    log();
    AtomicBoolean isReading = new AtomicBoolean();
    vertx.setPeriodic(POLL_MILLIS, due -> {
      if (isReading.getAndSet(true)) {
        renewalFailure =
            "the admin port keeps its last certificate, because reading its files hangs";
        log();
      } else {
        vertx
            .executeBlocking(() -> AdminCertificateLoader.load(vertx, options, current), false)
            .compose(read -> use(read, server))
            .onComplete(end -> {
              isReading.set(false);
              renewalFailure = end.succeeded()
                  ? ""
                  : "the admin port keeps its last certificate, because "
                      + end.cause().getMessage();
              log();
            });
      }
    });
  }

  private Future<?> use(Loaded read, HttpServer server) {
    if (read.equals(current)) {
      return Future.succeededFuture();
    }
    if (invalidity(current).isEmpty() && !invalidity(read).isEmpty()) {
      return Future.failedFuture("the new one " + invalidity(read));
    }
    return server
        .updateSSLOptions(new ServerSSLOptions().setKeyCertOptions(read.pem()), true)
        .andThen(end -> {
          if (end.succeeded()) {
            current = read;
            LOG.info(
                "The admin port has a new certificate, which is valid until {}", read.notAfter());
          }
        });
  }

  private void log() {
    String finding = finding();
    if (!finding.isEmpty() && !finding.equals(logged)) {
      LOG.warn("{}", finding);
    }
    logged = finding;
  }

  /** What an operator must correct; empty if nothing. May be called on any thread. */
  String finding() {
    String invalid = invalidity(current);
    return Stream.of(
            invalid.isEmpty()
                ? ""
                : "the admin port's certificate " + invalid + "; renew "
                    + options.certificateFile(),
            renewalFailure)
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private static String invalidity(Loaded certificate) {
    Instant now = Instant.now();
    if (now.isAfter(certificate.notAfter())) {
      return "expired at " + certificate.notAfter();
    }
    return now.isBefore(certificate.notBefore())
        ? "is not valid before " + certificate.notBefore()
        : "";
  }

  /** Whether the certificate in use has this lower-case host name. */
  boolean covers(String host) {
    return current.covers(host);
  }

  /** When the certificate in use expires, in seconds since 1970. */
  long expirySeconds() {
    return current.notAfter().getEpochSecond();
  }
}
