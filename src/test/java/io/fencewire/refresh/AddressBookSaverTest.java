package io.fencewire.refresh;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class AddressBookSaverTest {
  private static final Logger LOG = (Logger) LoggerFactory.getLogger(AddressBookSaver.class);

  private final Vertx vertx = Vertx.vertx();
  private final ListAppender<ILoggingEvent> said = new ListAppender<>();

  @TempDir
  private Path directory;

  @BeforeEach
  void listen() {
    said.start();
    LOG.addAppender(said);
    LOG.setLevel(Level.INFO); // commands that other tests run make the log quiet for a while
  }

  @AfterEach
  void close() {
    LOG.setLevel(null);
    LOG.detachAppender(said);
    await(vertx.close());
  }

  @Test
  void aBookThatCanNotBeWrittenForDaysIsOneWarning() throws IOException {
    Path inTheWay = Files.createFile(directory.resolve("peers"));
    AddressBookFile file = new AddressBookFile(inTheWay.resolve("book.json"));
    AddressBook book = new AddressBook();
    AddressBookSaver saver = new AddressBookSaver(vertx, book, file, 0);
    book.reached(ListenAddress.parse("1.2.3.4:4130"), 0);

    for (int i = 0; i < 3; i++) {
      await(saver.close(i));
    }
    assertThat(saver.writeFailureCount()).isEqualTo(3);
    assertThat(said.list).hasSize(1);

    Files.delete(inTheWay);
    await(saver.close(3));
    assertThat(file.load().entries()).hasSize(1);
    assertThat(said.list).last().asString().contains("after earlier failures");
  }
}
