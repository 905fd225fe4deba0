package io.fencewire.policy;

import static io.fencewire.policy.PolicySamples.CHECK;
import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.OWNER;
import static io.fencewire.policy.PolicySamples.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.protocol.wire.WireException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReadScopeTest {
  private static final PeerId TILLS = id(100);
  private static final PeerId TILL = id(1);
  private static final List<DialTarget> HUB = List.of(DialTarget.parse("hub.example.org:4130"));

  private final PolicyEditor draft = PolicyEditor.after(FIRST)
      .upgrade(HUB)
      .setRole(new RoleRights(
          "till", List.of("orders/{id}"), List.of("{name}/*"), List.of("stock/{name}/{id}")))
      .setReads("till", List.of("prices", "cmd/{id}", "{name}/*"))
      .add(TILLS, true, "north", "till");

  private Authorizer authorizer() {
    return new Authorizer(draft.sign(OWNER), Map.of());
  }

  private ReadScope scope() {
    return authorizer().readScope(TILL, Issuer.of(TILLS));
  }

  private static RoleRights publisher(String name, String pattern) {
    return new RoleRights(name, List.of(pattern), List.of(), List.of());
  }

  @Test
  void aRoleReadsItsPatternsAndItsOwnLogs() {
    assertThat(List.of("prices", "cmd/" + TILL, "north/a")).allMatch(scope()::allows);
    assertThat(List.of(
            "prices2",
            "cmd/" + id(2),
            "cmd/{id}",
            "north2/a",
            "north",
            "orders/" + TILL,
            TopicSelector.ofPattern("*").name()))
        .noneMatch(scope()::allows);
    assertThat(scope().allows(new LogId(TILL, 1), "orders")).isTrue();
    assertThat(scope().allows(new LogId(id(2), 1), "orders")).isFalse();
  }

  @Test
  void templatesWorkInAllRights() {
    Map.of(
            Right.PUBLISH,
            "orders/" + TILL,
            Right.HANDLE,
            "north/x",
            Right.REQUEST,
            "stock/north/" + TILL)
        .forEach(
            (right, topic) -> assertThat(authorizer().denial(TILL, Issuer.of(TILLS), right, topic))
                .isNull());
    Map.of(
            Right.PUBLISH,
            "orders/" + id(2),
            Right.HANDLE,
            "northern/x",
            Right.REQUEST,
            "stock/{name}/{id}")
        .forEach(
            (right, topic) -> assertThat(authorizer().denial(TILL, Issuer.of(TILLS), right, topic))
                .contains(topic));
  }

  @Test
  void theOwnerAndUpgradedRolesReadAllAndStrangersNothing() {
    draft.add(id(5), false, "hub", "relay").setState(List.of(TILLS), MemberState.SUSPENDED);
    assertThat(authorizer().readScope(id(3), Issuer.of(OWNER.peerId()))).isEqualTo(ReadScope.ALL);
    assertThat(authorizer().readScope(id(5), null)).isEqualTo(ReadScope.ALL);
    assertThat(authorizer().readScope(TILL, null)).isEqualTo(ReadScope.NONE);
    assertThat(scope()).isEqualTo(ReadScope.NONE);
    assertThat(Authorizer.JOINING.readScope(TILL, Issuer.of(TILLS))).isEqualTo(ReadScope.NONE);
    assertThatThrownBy(() -> draft.setReads("relay", List.of("a")))
        .hasMessageContaining("must read everything");
  }

  @Test
  void aPatternIsDeniedOnlyIfNoTopicOfItIsReadable() {
    for (String pattern : List.of("*", "cmd/*", "north/a*", "n*x", "prices")) {
      assertThat(authorizer()
              .readDenial(
                  TILL, Issuer.of(TILLS), TopicSelector.ofPattern(pattern).name()))
          .as(pattern)
          .isNull();
    }
    for (String pattern : List.of("south/*", "p*x", "north")) {
      assertThat(authorizer()
              .readDenial(
                  TILL, Issuer.of(TILLS), TopicSelector.ofPattern(pattern).name()))
          .isEqualTo("role 'till' of member 'north' may not read '" + pattern + "'");
    }
  }

  @Test
  void aCutFilterNamesNothingForbidden() {
    assertThat(scope()
            .cut(new TopicFilter(
                List.of("north/a", "south/a"), List.of("cmd/", "south/", "north/b"))))
        .isEqualTo(new TopicFilter(List.of("north/a", "cmd/" + TILL), List.of("north/b")));
    assertThat(scope().cut(TopicFilter.ALL)).isEqualTo(scope().topics());
  }

  @Test
  void otherRightsChangeWithoutTheReadList() throws WireException {
    Policy policy =
        draft.setRole(publisher("till", "x")).setRole(publisher("new", "x")).sign(OWNER);
    assertThat(Policy.decode(NETWORK, policy.bytes(), CHECK).content()).isEqualTo(policy.content());
    assertThat(policy.reads("till")).containsExactly("prices", "cmd/{id}", "{name}/*");
    assertThat(policy.reads("new")).containsExactly("*");
    assertThat(policy.bootstrap()).isEqualTo(HUB);
  }

  @Test
  void ambiguousAndMisspeltTemplatesAreRefused() {
    for (String pattern : List.of(
        "{name}*",
        "{name}.*",
        "{name}{id}",
        "a/{ID}",
        "a/${id}",
        "a/{{id}}",
        "{member}/*",
        "a/{id",
        "a/id}",
        "a/$id",
        "a/#",
        "a/+/b",
        "a.>",
        " a")) {
      assertThatThrownBy(() -> draft.setReads("till", List.of(pattern)))
          .hasMessageContaining("'" + pattern + "' is wrong");
      assertThatThrownBy(() -> draft.setRole(publisher("till", pattern)))
          .hasMessageContaining("is wrong");
    }
  }

  @Test
  void inFormat1BracesAreTextAndBlockTheUpgrade() {
    PolicyEditor old = PolicyEditor.after(FIRST)
        .setRole(publisher("till", "a/{id}"))
        .add(TILLS, true, "north", "till");
    assertThat(old.sign(OWNER).permits(TILL, Issuer.of(TILLS), "a/{id}")).isTrue();
    assertThat(old.sign(OWNER).permits(TILL, Issuer.of(TILLS), "a/" + TILL)).isFalse();
    assertThatThrownBy(() -> old.upgrade(HUB))
        .hasMessageContaining("role 'till' has a pattern with {id}");
    assertThatThrownBy(() -> old.setReads("till", List.of()))
        .hasMessageContaining("needs policy format 2");
  }

  @Test
  void noMemberGetsOtherTopicsByItsName() {
    draft.setRole(publisher("office", "north/*")).sign(OWNER);
    draft.add(id(7), true, "cmd", "office").sign(OWNER);
    assertThatThrownBy(() -> draft.assign(List.of(id(7)), "till").sign(OWNER))
        .hasMessageContainingAll("member 'cmd'", "'{name}/*'", "'cmd/{id}'");
  }
}
