package io.fencewire.refresh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.wire.UplinkStatus;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressRulesTest {
  private final AddressRules rules = new AddressRules(RefreshOptions.defaults());

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1.2.3.4:4130",
        "9.255.255.255:1",
        "11.0.0.0:1",
        "100.63.255.255:1",
        "100.128.0.0:1",
        "172.15.255.255:1",
        "172.32.0.0:1",
        "192.167.255.255:1",
        "192.0.1.0:1",
        "223.255.255.255:65535",
        "[2a00::1]:4130",
        "[2001:db9::1]:4130"
      })
  void anAddressInTheOpenMayBeDialledAndPassedOn(String text) {
    ListenAddress address = ListenAddress.parse(text);
    assertThat(AddressRules.isDialable(address)).isTrue();
    assertThat(rules.mayDial(address)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.0.0.0:4130",
        "0.1.2.3:4130",
        "224.0.0.1:4130",
        "239.255.255.255:4130",
        "255.255.255.255:4130",
        "[::]:4130",
        "[ff02::1]:4130",
        "1.2.3.4:0",
        "127.0.0.1:0",
        "[::ffff:0.0.0.0]:4130"
      })
  void whereNobodyCanListenIsNeverDialled(String text) {
    ListenAddress address = ListenAddress.parse(text);
    assertThat(AddressRules.isDialable(address)).isFalse();
    assertThat(rules.mayDial(address)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "192.0.0.1:4130",
        "192.0.2.1:4130",
        "198.18.0.1:4130",
        "198.19.255.255:4130",
        "198.51.100.7:4130",
        "203.0.113.9:4130",
        "240.0.0.1:4130",
        "[2001:db8::1]:4130",
        "[3fff:fff::1]:4130",
        "[100::1]:4130",
        "[::1.2.3.4]:4130"
      })
  void aReservedAddressIsDialledOnlyIfAnOperatorNamesIt(String text) {
    ListenAddress address = ListenAddress.parse(text);
    Peer anybody = new Peer(
        Stage.connection(1, 1),
        true,
        0,
        false,
        null,
        true,
        true,
        UplinkStatus.WORKING,
        UplinkStatus.WORKING);
    assertThat(rules.mayBelieve(address, anybody)).isFalse();
    assertThat(rules.mayTell(address, anybody)).isFalse();
    assertThat(rules.mayDial(address)).isTrue();
  }

  @Test
  void ourOwnAddressIsNeitherDialledNorPassedOn() {
    ListenAddress listening = ListenAddress.parse("1.2.3.4:4130");
    ListenAddress found = ListenAddress.parse("5.6.7.8:4130");
    rules.listeningAt(Set.of(listening));
    rules.foundOwn(found);
    assertThat(rules.isOwn(listening)).isTrue();
    assertThat(rules.isOwn(found)).isTrue();
    assertThat(rules.mayDial(listening)).isFalse();
    assertThat(rules.mayDial(found)).isFalse();
    assertThat(rules.mayDial(ListenAddress.parse("1.2.3.4:4131"))).isTrue();
  }

  @Test
  void whatIsRememberedOfOurselvesIsBoundedAndTheOldestIsForgotten() {
    for (int port = 1; port <= AddressRules.FOUND_MAX + 1; port++) {
      rules.foundOwn(new ListenAddress("1.2.3.4", port));
    }
    assertThat(rules.isOwn(new ListenAddress("1.2.3.4", 1))).isFalse();
    assertThat(rules.isOwn(new ListenAddress("1.2.3.4", 2))).isTrue();
  }

  @Test
  void optionsThatNameWhatNobodyCanDialAreRefusedWithTheAddressInTheMessage() {
    ListenAddress nowhere = ListenAddress.parse("0.0.0.0:4130");
    assertThatThrownBy(() -> Stage.options(2, List.of(nowhere), List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("peers.bootstrap")
        .hasMessageContaining("0.0.0.0:4130");
  }
}
