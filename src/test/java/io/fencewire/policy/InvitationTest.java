package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.ADDRESSES;
import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.invitation;
import static io.fencewire.policy.PolicySamples.seed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.options.InvitationMasker;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.PolicyMessage;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class InvitationTest {
  private static final Invitation SENT = invitation(FIRST.version(), Bytes.EMPTY);
  private static final String TEXT = SENT.encode(Invitation.Kind.INVITATION);

  @ParameterizedTest
  @MethodSource
  void itIsReadAsPeoplePasteIt(String pasted) {
    assertThat(parse(pasted)).isEqualTo(SENT);
  }

  static Stream<String> itIsReadAsPeoplePasteIt() {
    return Stream.of(
        TEXT,
        "  " + TEXT + "\n",
        wrapped("\n"),
        wrapped("\r\n"),
        wrapped(" \\\n    "),
        wrapped("=\r\n"),
        "\"" + TEXT + "\"",
        "'" + TEXT + "'",
        "“" + TEXT + "”",
        "„" + TEXT + "“",
        "`" + TEXT + "`",
        "<" + TEXT + ">",
        "> > " + wrapped("\r\n> > ") + "\r\n> Regards",
        "Here is the invitation: " + TEXT + ". Keep it safe - thanks!",
        "export FENCEWIRE_NETWORK_INVITATION=" + TEXT,
        "FWINV=" + TEXT,
        "fwinv=" + TEXT,
        "It starts with fwinv, and not with fwowner: " + TEXT,
        "{\"invitation\": \"" + wrapped("\\r\\n") + "\"}",
        wrapped("\\n\\t"),
        wrapped("\\" + "u000a"),
        wrapped("\\" + "u200B"),
        (char) 0xfeff + TEXT,
        wrapped(String.valueOf((char) 0x200b)),
        wrapped(String.valueOf((char) 0xa0)),
        wrapped(String.valueOf((char) 0xad)));
  }

  @Test
  void everyKindAndLengthIsReadAgain() {
    for (Invitation.Kind kind : Invitation.Kind.values()) {
      for (int size : List.of(0, 1, 2, 65_536, PolicyMessage.BYTES_MAX)) {
        Invitation sent = new Invitation(
            NETWORK,
            size == 1 ? null : seed(3),
            FIRST.version(),
            ADDRESSES,
            Bytes.wrap(new byte[size]));
        assertThat(Invitation.parse(sent.encode(kind) + " and more", kind)).isEqualTo(sent);
      }
    }
  }

  @Test
  void oneThatIsCutOffSaysSo() {
    assertRefused(" \n", "is empty");
    for (int length = 1; length < TEXT.length(); length++) {
      assertRefused(
          TEXT.substring(0, length), length < 5 ? "does not start with fwinv1" : "is cut off");
      assertRefused(TEXT.substring(length), "does not start with fwinv1");
    }
    assertRefused(TEXT.substring(0, TEXT.length() - 7), "7 characters are missing");
  }

  @Test
  void aChangedAddedOrLostCharacterIsNoticed() {
    for (int at = 0; at < TEXT.length() - 1; at++) { // the last one has unused bits
      String before = TEXT.substring(0, at);
      for (char other : "Az7-_!".toCharArray()) {
        if (other != TEXT.charAt(at)) {
          assertRefused(
              before + other + TEXT.substring(at + 1),
              at < 10 || other == '!' ? "" : "wrong checksum");
        }
      }
      assertRefused(before + TEXT.substring(at + 1), "");
      if (at >= 10) {
        assertRefused(before + "xy" + TEXT.substring(at), "wrong checksum");
      }
    }
  }

  @Test
  void twoInARowAreRefused() {
    assertRefused(TEXT + TEXT, "give only one");
    assertRefused(TEXT + "\nor\n" + TEXT, "give only one");
    assertRefused(TEXT.substring(0, 50) + TEXT, "wrong checksum");
  }

  @Test
  void aKeyOrALaterFormatIsNamed() {
    assertRefused(
        SENT.encode(Invitation.Kind.OWNER_KEY),
        "the invitation is the owner key of a network instead");
    assertRefused(SENT.encode(Invitation.Kind.ROOT_KEY), "is the root key");
    assertRefused("fwinv3" + TEXT.substring(6), "a format that this version can't read");
    assertThatThrownBy(() -> Invitation.parse(TEXT, Invitation.Kind.ROOT_KEY))
        .hasMessage("the root key is the invitation of a network instead");
  }

  @Test
  void onlyAUrlMakesItFormat2() {
    List<DialTarget> addresses =
        List.of(DialTarget.parse("hub.test:4130"), DialTarget.parse("wss://hub.test/Peers?a=1"));
    Invitation sent = new Invitation(NETWORK, seed(3), FIRST.version(), addresses, Bytes.EMPTY);
    String text = sent.encode(Invitation.Kind.INVITATION);

    assertThat(TEXT).startsWith("fwinv1");
    assertThat(text).startsWith("fwinv2");
    assertThat(parse("Your fwinv: '" + text + "'.")).isEqualTo(sent);
    assertThat(InvitationMasker.mask("a " + text + " b")).isEqualTo("a *** b");
    assertRefused("fwinv1" + text.substring(6), "a wrong digit");
    assertRefused(TEXT + " or " + text, "give only one");
    assertRefused(sent.encode(Invitation.Kind.ROOT_KEY), "is the root key");
  }

  @Test
  void aPrefixWithinTheBase64MeansNothing() {
    for (String inner : List.of("fwinv1AA", "fwowner1", "fwroot1A")) {
      // The root key comes first, so its bytes start at a multiple of four characters.
      PeerId root = PeerId.of(Arrays.copyOf(Base64.getUrlDecoder().decode(inner), PeerId.SIZE));
      Invitation sent = new Invitation(
          new PrivateNetwork("n", root), seed(3), FIRST.version(), ADDRESSES, Bytes.EMPTY);
      String text = sent.encode(Invitation.Kind.INVITATION);
      assertThat(text.substring(6)).contains(inner);
      assertThat(parse(text)).isEqualTo(sent);
      assertRefused(sent.encode(Invitation.Kind.ROOT_KEY), "is the root key");
    }
  }

  @Test
  void itsSecretIsRecognisedAndNotPrinted() {
    assertThat(SENT.toString()).isEqualTo("an invitation to " + NETWORK);
    assertThat(Invitation.mayBeIn("--x=" + TEXT.toUpperCase(Locale.ROOT))).isTrue();
    assertThat(Invitation.mayBeIn("network.invitation")).isFalse();
  }

  private static void assertRefused(String text, String cause) {
    assertThatThrownBy(() -> parse(text))
        .as(text)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("the invitation ")
        .hasMessageContaining(cause)
        .hasNoCause()
        .satisfies(refusal -> assertThat(
                IntStream.range(6, TEXT.length() - 3).mapToObj(at -> TEXT.substring(at, at + 4)))
            .noneMatch(String.valueOf(refusal.getMessage())::contains));
  }

  private static Invitation parse(String text) {
    return Invitation.parse(text, Invitation.Kind.INVITATION);
  }

  /** The first break is within the prefix. */
  private static String wrapped(String separator) {
    return TEXT.substring(0, 3)
        + separator
        + TEXT.substring(3).replaceAll(".{19}", "$0" + Matcher.quoteReplacement(separator));
  }
}
