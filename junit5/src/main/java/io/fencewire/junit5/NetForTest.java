package io.fencewire.junit5;

import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Gives each {@link FencewireTest} its network. */
final class NetForTest implements BeforeEachCallback, AfterEachCallback, ParameterResolver {
  @Override
  public void beforeEach(ExtensionContext test) {
    FencewireTest wanted = AnnotationSupport.findAnnotation(
            test.getRequiredTestMethod(), FencewireTest.class)
        .orElseThrow();
    JsonObject keys = new JsonObject(wanted.options());
    NetOptions options = new NetOptions()
        .setKeepsMessages(wanted.keepsMessages())
        .setNodeOptions(
            (number, node) -> keys.forEach(key -> node.set(key.getKey(), key.getValue())));
    if (wanted.privateNetwork() || wanted.policyFormat() != 0) {
      options.setPolicyFormat(wanted.policyFormat() == 0 ? 1 : wanted.policyFormat());
    }
    Net net = new Net(
        wanted.presets().length > 0 ? wanted.presets().length : wanted.nodes(),
        options.setPresets(wanted.presets()));
    store(test).put(Net.class, net);
  }

  @Override
  public void afterEach(ExtensionContext test) {
    Net net = store(test).remove(Net.class, Net.class);
    if (net != null) { // it could not begin
      net.close();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
    return parameter.getParameter().getType() == Net.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext test) {
    return store(test).get(Net.class);
  }

  private static Store store(ExtensionContext test) {
    return test.getStore(Namespace.create(NetForTest.class, test.getUniqueId()));
  }
}
