package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which settings deserve a warning. */
class ExposureTest {
  @ParameterizedTest
  @CsvSource({
    "0.0.0.0, false, true",
    "0.0.0.0, true, false",
    "127.0.0.1, false, false",
    "::1, false, false"
  })
  void onlyAnUnprotectedPortBeyondLoopbackIsExposed(
      String host, boolean isProtected, boolean isExposed) {
    JsonObject keys =
        JsonObject.of("listen", JsonObject.of("host", host), "admin", JsonObject.of("host", host));
    NodeSettings all = NodeSettings.read(
        keys,
        isProtected
            ? Map.of(
                "FENCEWIRE_PEERS_ADMIT",
                "listed",
                "FENCEWIRE_PEERS_ALLOWLIST",
                "list",
                "FENCEWIRE_ADMIN_TOKEN_FILE",
                "token")
            : Map.of());

    assertThat(NodeOptions.of(all).exposure() != null).isEqualTo(isExposed);
    assertThat(all.admin().exposure() != null).isEqualTo(isExposed);
  }
}
