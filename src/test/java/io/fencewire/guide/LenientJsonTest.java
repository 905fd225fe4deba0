package io.fencewire.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.json.PackageVersion;
import io.fencewire.Ear;
import io.fencewire.Fencewire;
import io.fencewire.api.Codec;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.Topic;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The typed topic of the guide. All other tests run without Jackson's data binding. */
class LenientJsonTest {
  @Test
  void withoutDataBindingTheErrorNamesTheArtifact() {
    assertThatThrownBy(() -> Codec.lenientJson(WithDataBinding.Price.class))
        .hasMessageContaining("jackson-databind");
  }

  @Test
  @Tag("slow")
  void unknownFieldsAreIgnored() throws Exception {
    String version = PackageVersion.VERSION.toString();
    Path databind = Path.of(
        System.getProperty("localRepository"),
        "com/fasterxml/jackson/core/jackson-databind",
        version,
        "jackson-databind-" + version + ".jar");
    assertThat(databind).exists();
    List<URL> jars = new ArrayList<>(List.of(databind.toUri().toURL()));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      jars.add(Path.of(entry).toUri().toURL());
    }
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Thread.currentThread().setContextClassLoader(loader);
      loader
          .loadClass(WithDataBinding.class.getName())
          .asSubclass(Runnable.class)
          .getConstructor()
          .newInstance()
          .run();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  /** Runs in a class loader of its own. */
  public static final class WithDataBinding implements Runnable {
    /** The older program's class. */
    public record Price(String currency, long cents) {}

    @Override
    public void run() {
      Buffer newer = Buffer.buffer("{\"currency\": \"EUR\", \"cents\": 4200, \"vat\": {\"%\": 7}}");
      Codec<Price> codec = Codec.lenientJson(Price.class);
      assertThat(codec.decode(newer)).isEqualTo(new Price("EUR", 4200));
      assertThatThrownBy(() -> Codec.json(Price.class).decode(newer)).hasMessageContaining("vat");
      assertThatThrownBy(() -> codec.decode(Buffer.buffer("{\"cents\": \"many\"}")))
          .isInstanceOf(DecodeException.class)
          .hasMessageContaining("many");
      Vertx vertx = Vertx.vertx();
      try {
        asInTheGuide(Ear.await(Fencewire.start(vertx)).network());
      } finally {
        Ear.await(vertx.close());
      }
    }

    private static void asInTheGuide(PeerNetwork network) {
      Topic<Price> prices = network.topic("prices", Codec.lenientJson(Price.class));
      prices.subscribe().handler(message -> System.out.println(message.body().cents()));
      prices.publish(new Price("EUR", 4200));

      Promise<Price> heard = Promise.promise();
      prices.replay().handler(message -> heard.tryComplete(message.body()));
      assertThat(Ear.await(heard.future())).isEqualTo(new Price("EUR", 4200));
    }
  }
}
