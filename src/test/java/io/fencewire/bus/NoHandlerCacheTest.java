package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What is remembered of addresses where nobody listens. */
class NoHandlerCacheTest {
  private final NoHandlerCache vacancies = new NoHandlerCache();

  @Test
  void anAddressIsVacantOnceALookHasFoundNobody() {
    assertThat(vacancies.isVacant("a")).isFalse();
    look("a", false);
    assertThat(vacancies.isVacant("a")).isFalse();
    look("a", true);
    assertThat(vacancies.isVacant("a")).isTrue();
  }

  @Test
  void whoBeginsToListenIsAskedAtOnce() {
    vacancies.isVacant("a");
    look("a", true);

    vacancies.take("a");

    assertThat(vacancies.isVacant("a")).isFalse();
  }

  @Test
  void whoBeginsToListenDuringALookIsNotOverlooked() {
    vacancies.isVacant("a");
    long taken = vacancies.taken();
    vacancies.take("a");
    vacancies.found("a", true, taken);
    assertThat(vacancies.isVacant("a")).isFalse();
  }

  @Test
  void whereNobodyAsksAnyMoreNobodyLooks() {
    vacancies.isVacant("a");
    for (int i = 0; i < NoHandlerCache.IDLE_LOOKS_MAX; i++) {
      assertThat(vacancies.next()).containsExactly("a");
    }
    assertThat(vacancies.next()).isEmpty();
  }

  @Test
  void whatIsAskedOftenStaysHoweverManyOthersThereAre() {
    vacancies.isVacant("often");
    look("often", true);
    for (int i = 0; i < 2 * NoHandlerCache.ADDRESSES_MAX; i++) {
      vacancies.isVacant("once " + i);
      assertThat(vacancies.isVacant("often")).isTrue();
    }
    assertThat(vacancies.next()).hasSize(NoHandlerCache.ADDRESSES_MAX);
  }

  private void look(String address, boolean vacant) {
    assertThat(vacancies.next()).contains(address);
    vacancies.found(address, vacant, vacancies.taken());
  }
}
