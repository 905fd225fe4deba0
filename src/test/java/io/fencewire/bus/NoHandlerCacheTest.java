package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What is remembered of addresses where nobody listens. */
class NoHandlerCacheTest {
  private final NoHandlerCache vacancies = new NoHandlerCache();

  @Test
  void anAddressIsVacantOnceALookHasFoundNobody() {
    assertThat(vacancies.hasNoHandler("a")).isFalse();
    look("a", false);
    assertThat(vacancies.hasNoHandler("a")).isFalse();
    look("a", true);
    assertThat(vacancies.hasNoHandler("a")).isTrue();
  }

  @Test
  void whoBeginsToListenIsAskedAtOnce() {
    vacancies.hasNoHandler("a");
    look("a", true);

    vacancies.consumerRegistered("a");

    assertThat(vacancies.hasNoHandler("a")).isFalse();
  }

  @Test
  void whoBeginsToListenDuringALookIsNotOverlooked() {
    vacancies.hasNoHandler("a");
    long registrations = vacancies.registrations();
    vacancies.consumerRegistered("a");
    vacancies.found("a", true, registrations);
    assertThat(vacancies.hasNoHandler("a")).isFalse();
  }

  @Test
  void whereNobodyAsksAnyMoreNobodyLooks() {
    vacancies.hasNoHandler("a");
    for (int i = 0; i < NoHandlerCache.IDLE_POLLS_MAX; i++) {
      assertThat(vacancies.next()).containsExactly("a");
    }
    assertThat(vacancies.next()).isEmpty();
  }

  @Test
  void whatIsAskedOftenStaysHoweverManyOthersThereAre() {
    vacancies.hasNoHandler("often");
    look("often", true);
    for (int i = 0; i < 2 * NoHandlerCache.ADDRESSES_MAX; i++) {
      vacancies.hasNoHandler("once " + i);
      assertThat(vacancies.hasNoHandler("often")).isTrue();
    }
    assertThat(vacancies.next()).hasSize(NoHandlerCache.ADDRESSES_MAX);
  }

  private void look(String address, boolean noHandler) {
    assertThat(vacancies.next()).contains(address);
    vacancies.found(address, noHandler, vacancies.registrations());
  }
}
