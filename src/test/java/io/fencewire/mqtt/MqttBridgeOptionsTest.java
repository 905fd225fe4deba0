package io.fencewire.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.vertx.core.net.PemTrustOptions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttBridgeOptionsTest {
  private final MqttBridgeOptions options = new MqttBridgeOptions("localhost")
      .addInbound("sensors/#", "readings")
      .addOutbound("commands", "cmd/#");

  @ParameterizedTest
  @CsvSource({
    "mqtt://127.0.0.1,mqtt://127.0.0.1:1883",
    "' TCP://my_broker:1884/ ',mqtt://my_broker:1884",
    "broker:1,mqtt://broker:1",
    "ssl://[::1],mqtts://[::1]:8883"
  })
  void aBrokersUrlIsReadAsPeopleWriteIt(String text, String url) {
    assertThat(new MqttBridgeOptions(text).broker()).hasToString(url);
  }

  @Test
  void aWrongUrlIsRefusedWithoutItsPassword() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new MqttBridgeOptions("mqtt://anna:sesame@broker"))
        .withMessageNotContaining("sesame");
    refused(() -> new MqttBridgeOptions("ws://broker"), "not ws://");
    refused(() -> new MqttBridgeOptions("broker:99999"), "1 to 65535");
    refused(() -> options.setTrustOptions(new PemTrustOptions()), "use mqtts://");
  }

  @Test
  void routesThatOverlapOrLoopAreRefused() {
    refused(() -> options.addInbound("+/door", "doors"), "published twice");
    refused(() -> options.addInbound("cmd/door", "doors"), "its own messages");
    refused(() -> options.addOutbound("alerts", "sensors/alerts"), "its own messages");
    refused(() -> options.addOutbound("readings", "copies/#"), "its own messages");
    refused(() -> options.addOutbound("commands", "other/#"), "already");
    assertThat(options.addInbound("meters/#", "readings").inbound()).hasSize(2);
  }

  @Test
  void aTopicHasTheTemplatesOfARoleAndNoWildcard() {
    assertThat(new MqttRoute(new MqttFilter("#"), "{name:2}/to/{name}").topicOf("acme/$1/17"))
        .isEqualTo("acme/$1/to/acme/$1/17");
    refused(() -> options.addInbound("a", "readings/#"), "wildcard");
    refused(() -> options.addOutbound("commands/*", "a"), "wildcard");
    refused(() -> options.addInbound("a", "readings/{topic}"), "unknown template");
  }

  private static void refused(ThrowingCallable call, String cause) {
    assertThatIllegalArgumentException().isThrownBy(call).withMessageContaining(cause);
  }
}
