package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.LocalAddress;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.ListenAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node shares and dials only addresses that can lead to its peer. */
class CandidateRulesTest {
  private static final List<LocalAddress> LOCAL = List.of(
      local("127.0.0.1:4130", 8),
      local("172.17.0.1:4130", 16),
      local("192.168.1.5:4130", 24),
      local("[fe80::5]:4130", 64),
      local("[2a00::5]:4130", 64));

  private static LocalAddress local(String address, int prefixBits) {
    return new LocalAddress(ListenAddress.parse(address), prefixBits);
  }

  @Test
  void privateAddressesAreOfferedOnlyBehindOneRouterAndIpv6OnlyToMembers() {
    assertThat(new CandidateRules(LOCAL, false).offer(false, "192.168.1.5")).isEmpty();
    assertThat(new CandidateRules(LOCAL, false).offer(true, "192.168.1.5"))
        .map(String::valueOf)
        .containsExactly("192.168.1.5:4130", "172.17.0.1:4130");
    assertThat(new CandidateRules(LOCAL, true).offer(false, "192.168.1.5"))
        .containsExactly(ListenAddress.parse("[2a00::5]:4130"));
  }

  @Test
  void anAddressAtWhichTheNodeDoesNotListenIsNotOffered() {
    assertThat(new CandidateRules(List.of(local("192.168.1.5:0", 24)), true).offer(true, ""))
        .isEmpty();
  }

  @Test
  void manyInterfacesLeaveRoomForIpv6() {
    List<LocalAddress> many = new ArrayList<>(LOCAL);
    IntStream.range(0, 9).forEach(i -> many.add(local("10." + i + ".0.1:4130", 16)));

    assertThat(new CandidateRules(many, true).offer(true, "10.8.0.1"))
        .hasSize(DirectOffer.CANDIDATES_MAX)
        .startsWith(ListenAddress.parse("10.8.0.1:4130"))
        .endsWith(ListenAddress.parse("[2a00::5]:4130"));
  }

  @ParameterizedTest
  @CsvSource({
    "192.168.1.9:4130, true, false, true",
    "192.168.1.9:4130, false, true, false", // another site with the same subnet
    "192.168.2.9:4130, true, true, false",
    "192.168.1.1:80, true, true, false",
    "172.17.0.1:4130, true, true, false", // this node itself
    "127.0.0.1:5432, true, true, false",
    "169.254.169.254:8080, true, true, false",
    "11.0.0.1:4130, true, true, false",
    "[2a00:1::9]:4130, false, true, true",
    "[2a00:1::9]:4130, true, false, false",
    "[64:ff9b::c0a8:101]:4130, true, true, false"
  })
  void anOfferedAddressIsDialledOnlyWhereItsPeerCanBe(
      String address, boolean isOneSite, boolean isMember, boolean isDialled) {
    assertThat(new CandidateRules(LOCAL, isMember).mayDial(ListenAddress.parse(address), isOneSite))
        .isEqualTo(isDialled);
  }

  @ParameterizedTest
  @CsvSource({
    "11.0.2.2:40000, true",
    "11.0.2.2:22, false",
    "192.168.1.1:8080, false",
    "127.0.0.1:5432, false",
    "[2a00::9]:40000, false"
  })
  void aPublicRelayCanHaveOnlyAPublicSourceAddressPunched(String observed, boolean isPunched) {
    SocketEnds toRelay = new SocketEnds(
        ListenAddress.parse("192.168.1.5:50000"), ListenAddress.parse("11.0.1.2:4130"));

    assertThat(CandidateRules.mayPunch(toRelay, ListenAddress.parse(observed)))
        .isEqualTo(isPunched);
  }

  @ParameterizedTest
  @CsvSource({
    "11.0.1.2, 11.0.2.2, true",
    "10.0.0.1, 10.8.0.1, true",
    "11.0.1.2, 10.0.0.7, false",
    "11.0.1.2, 127.0.0.1, false",
    "11.0.1.2, 11.0.1.2, false"
  })
  void theAddressOfTheRelaysIngressIsNoSite(String relay, String observed, boolean isSite) {
    SocketEnds toRelay =
        new SocketEnds(ListenAddress.parse("192.168.1.5:50000"), new ListenAddress(relay, 443));

    assertThat(CandidateRules.mayBeRouter(toRelay, new ListenAddress(observed, 40_000)))
        .isEqualTo(isSite);
  }
}
