package io.fencewire.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DialTargetTest {
  @Test
  void digitsAreAnAddressAndLettersAreAName() {
    assertThat(DialTarget.parse("1.2.3.4:5")).isEqualTo(new ListenAddress("1.2.3.4", 5));
    assertThat(DialTarget.parse("[::1]:5")).isEqualTo(new ListenAddress("::1", 5));
    assertThat(DialTarget.parse("localhost:5")).isEqualTo(new ListenAddress("127.0.0.1", 5));
    assertThat(DialTarget.parse("LocalHost:5")).isEqualTo(new ListenAddress("127.0.0.1", 5));
    assertThat(DialTarget.parse("Peer-1.Example.org:5"))
        .isEqualTo(new HostAddress("peer-1.example.org", 5))
        .hasToString("peer-1.example.org:5");
  }

  /** What was written so works in every later version. */
  @Test
  void anIpv6AddressMayLackItsBrackets() {
    assertThat(DialTarget.parse("2001:db8::5:4130"))
        .isEqualTo(new ListenAddress("2001:db8::5", 4130));
    assertThat(ListenAddress.parse("::1:0")).isEqualTo(new ListenAddress("::1", 0));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a:1",
        "xn--bcher-kva.example:1",
        "a.b.c.:1",
        "_srv.example:1",
        "1a:1",
        "my_node:4180",
        "web.1.9xk3abc:4180",
        "node.1:4180",
        "project_web_1.project_default:1",
        "3com.example:1"
      })
  void ordinaryNamesPass(String text) {
    assertThat(DialTarget.parse(text)).isInstanceOf(HostAddress.class);
  }

  @ParameterizedTest
  @CsvSource({
    "example.org, has no port",
    "example.org:, a port is 1 to 65535",
    "example.org:x, a port is 1 to 65535",
    "example.org:0, a port is 1 to 65535",
    "example.org:70000, a port is 1 to 65535",
    "1.2.3.4:0, port 0 can't be dialled",
    "1.2.3.999:1, is not an IP address",
    ":1, is not an IP address",
    "exa mple.org:1, nor a host name",
    "-a.example:1, nor a host name",
    "a-.example:1, nor a host name",
    "a..example:1, nor a host name",
    "0x7f.1:1, nor a host name",
    "bücher.example:1, nor a host name",
    "fe80::1%eth0:1, an IPv6 address without brackets",
    "10.0.0.300:4130, is not an IP address",
    "010.0.0.1:4130, is not an IP address",
    "1.2.3:4130, is not an IP address",
    "1.2.3.4.5:4130, is not an IP address",
    "16909060:4130, is not an IP address",
    "'10.0.0.1 :4130', neither an IP address",
    "10.0.0.1:99999, a port is 1 to 65535",
    "10.0.0.1:+1, a port is 1 to 65535",
    "10.0.0.1:, a port is 1 to 65535",
    "http://10.0.0.1:4130/, is a URL",
    "[fe80::1, has no ]",
    "[::1], has no port",
    "::1, an IPv6 address without brackets",
    "[::1]4130:1, a colon too many",
    "[.:1]:4130, is not an IP address",
    "[::1.2.3]:4130, is not an IP address",
    "[1.2.3.4%eth0]:4130, may have a zone",
    "[2001:db8::1%eth0]:4130, may have a zone",
    "[fe80::1%]:4130, may have a zone",
  })
  void anythingElseIsRefusedWithWhatWouldBeRight(String text, String problem) {
    assertThatThrownBy(() -> DialTarget.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(problem);
  }

  /** It is for this machine alone: on the wire are the bytes, and others know the address as it is. */
  @Test
  void whatStandsForARelayedPeerNamesItsRelayAndIsNoTarget() {
    PeerId relay = PeerId.parse("8a" + "3c".repeat(31));
    ListenAddress stand = ListenAddress.through(relay, 7);

    assertThat(stand.relay()).isEqualTo(relay);
    assertThat(stand.isThrough(relay)).isTrue();
    assertThat(stand.isThrough(PeerId.parse("8a" + "3c".repeat(30) + "00"))).isFalse();
    assertThat(stand).hasToString("through 8a3c3c3c").isNotEqualTo(ListenAddress.through(relay, 8));
    assertThat(AddressKind.of(stand)).isEqualTo(AddressKind.NOWHERE);
    assertThat(new ListenAddress(stand.ip(), 7)).isEqualTo(stand); // as another JVM reads it
    assertThat(ListenAddress.NOWHERE.relay()).isNull();
    assertThat(ListenAddress.parse("0.1.2.3:4").relay()).isNull();
    assertThatThrownBy(() -> new ListenAddress("127.0.0.1%" + relay, 7))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aLinkLocalAddressMayHaveAZone() {
    ListenAddress typed = ListenAddress.parse("[fe80::1%eth0]:4130");
    assertThat(DialTarget.parse("[fe80::1%eth0]:4130")).isEqualTo(typed);
    assertThat(typed).hasToString("[fe80:0:0:0:0:0:0:1%eth0]:4130");
    assertThat(ListenAddress.parse(typed.toString())).isEqualTo(typed);
    assertThat(typed.zone()).isEqualTo("eth0");
    assertThat(typed.withoutZone()).isEqualTo(new ListenAddress("fe80::1", 4130));
    assertThat(typed.withoutZone().zone()).isEmpty();
    assertThat(ListenAddress.of(typed.ipBytes(), 4130)).isEqualTo(typed.withoutZone());
    assertThat(typed.network()).isEqualTo(typed.withoutZone().network());
  }

  @Test
  void aNameIsAtMost253CharactersOfLabelsOfAtMost63() {
    String label = "a".repeat(63);
    assertThat(DialTarget.parse(label + ".example:1")).isInstanceOf(HostAddress.class);
    assertThatThrownBy(() -> new HostAddress(label + "a.example", 1))
        .isInstanceOf(IllegalArgumentException.class);
    String longest = (label + ".").repeat(3) + "b".repeat(61);
    assertThat(new HostAddress(longest, 1).name()).hasSize(253);
    assertThatThrownBy(() -> new HostAddress(longest + "b", 1))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
