package io.fencewire.kafka;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.fencewire.common.OutageTimer;
import org.junit.jupiter.api.Test;

/** The connector uses only what the library's module exports. */
class PublicApiTest {
  private static final ArchRule RULE = noClasses()
      .should()
      .dependOnClassesThat(resideInAPackage("io.fencewire..")
          .and(not(resideInAnyPackage(
              "io.fencewire", "io.fencewire.api", "io.fencewire.peer", "io.fencewire.kafka"))));

  static final class InternalUser {
    final OutageTimer timer = new OutageTimer();
  }

  @Test
  void theConnectorKeepsToThePublicApi() {
    RULE.check(new ClassFileImporter().importPath("target/classes"));
  }

  @Test
  void theUseOfAnInternalClassIsFound() {
    assertThat(RULE.evaluate(new ClassFileImporter().importClasses(InternalUser.class))
            .hasViolation())
        .isTrue();
  }
}
