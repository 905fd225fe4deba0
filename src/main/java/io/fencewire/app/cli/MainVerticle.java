package io.fencewire.app.cli;

import io.fencewire.NodeVerticle;
import io.fencewire.app.admin.AdminVerticle;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Deploys a node, then its admin port. So an open admin port always has a node behind it. */
final class MainVerticle extends VerticleBase {
  private final NodeOptions node;
  private final AdminOptions admin;
  private @Nullable AdminVerticle adminVerticle;

  MainVerticle(NodeOptions node, AdminOptions admin) {
    this.node = node;
    this.admin = admin;
  }

  @Override
  public Future<?> start() {
    Future<?> started = vertx.deployVerticle(new NodeVerticle(node, null));
    return admin.enabled() ? started.compose(up -> deployAdmin()) : started;
  }

  private Future<?> deployAdmin() {
    adminVerticle = new AdminVerticle(admin, List.of(node.node()), config());
    return vertx.deployVerticle(adminVerticle);
  }

  int adminPort() {
    return Objects.requireNonNull(adminVerticle, "the admin port is not open").port();
  }
}
