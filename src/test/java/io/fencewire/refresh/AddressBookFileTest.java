package io.fencewire.refresh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.message.KnownAddress;
import io.fencewire.house.OddDrive;
import io.fencewire.house.Platform;
import io.fencewire.peer.ListenAddress;
import io.fencewire.refresh.AddressBookFile.Loaded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressBookFileTest {
  private static final List<KnownAddress> ENTRIES = List.of(
      new KnownAddress(ListenAddress.parse("1.2.3.4:4130"), "4.9.9", 12, 3, null, false),
      new KnownAddress(ListenAddress.parse("[2a00::1]:65535"), "6.42.0.0.0", 0, 0, 86_400L, true));

  @TempDir
  private Path directory;

  private Path path;
  private AddressBookFile file;

  @BeforeEach
  void nameTheFile() {
    path = directory.resolve("book.json");
    file = new AddressBookFile(path);
  }

  /** Some network drives refuse that; the book is written all the same. */
  @Test
  void aBookIsSavedWhereAFolderCantBeSynchronised() throws IOException {
    new AddressBookFile(OddDrive.at(directory, OddDrive.Oddity.NO_FOLDER_SYNC).resolve("book.json"))
        .save(ENTRIES);
    assertThat(file.load().entries()).isEqualTo(ENTRIES);
  }

  @Test
  void whatIsSavedIsReadAgain() throws IOException {
    file.save(ENTRIES);
    assertThat(file.load()).isEqualTo(new Loaded(ENTRIES, ""));
    file.save(ENTRIES.subList(0, 1));
    assertThat(file.load().entries()).isEqualTo(ENTRIES.subList(0, 1));
    assertThat(names()).containsExactly("book.json");
  }

  /** It names an interface of this machine, and means nothing where the file may be copied to. */
  @Test
  void aZoneIsNotSaved() throws IOException {
    ListenAddress typed = ListenAddress.parse("[fe80::1%eth0]:4130");
    file.save(List.of(new KnownAddress(typed, "link", 12, 0, 1L, false)));
    assertThat(file.load().entries())
        .extracting(KnownAddress::address)
        .containsExactly(ListenAddress.parse("[fe80::1]:4130"));
  }

  /** An editor of Windows has put the mark there. */
  @Test
  void aBookWithAByteOrderMarkIsRead() throws IOException {
    file.save(ENTRIES);
    Files.writeString(path, "\ufeff" + Files.readString(path));
    assertThat(file.load()).isEqualTo(new Loaded(ENTRIES, ""));
  }

  @Test
  void theBookOfAReleasedNodeIsReadCompletely() {
    AddressBookFile released =
        new AddressBookFile(Path.of("src/test/resources/released/files/book.json"));

    assertThat(released.load())
        .isEqualTo(new Loaded(
            List.of(
                new KnownAddress(
                    ListenAddress.parse("127.0.0.1:24292"), "127.0.0.1:24292", 0, 0, 0L, false),
                new KnownAddress(
                    ListenAddress.parse("127.0.0.1:24291"), "127.0.0.1:24291", 0, 0, 0L, false),
                new KnownAddress(
                    ListenAddress.parse("192.0.2.7:4130"), "4.192.0", 86_400, 3, null, false),
                new KnownAddress(
                    ListenAddress.parse("[2001:db8::1]:65535"),
                    "6.32.1.13.184",
                    12,
                    0,
                    3_600L,
                    true)),
            ""));
  }

  /** A full disk names no file either. */
  @Test
  void whatFailsWhileTheBookIsWrittenNamesTheFileAndItsKey() {
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> file.save(ENTRIES))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(path + " (peers.addressBook) can't be written");
    } finally {
      Thread.interrupted();
    }
  }

  @Test
  void aBookThatDoesNotExistYetIsEmptyAndNoProblem() {
    assertThat(file.load()).isEqualTo(new Loaded(List.of(), ""));
    assertThat(names()).isEmpty();
  }

  @Test
  void aMissingDirectoryIsMade() throws IOException {
    AddressBookFile deep = new AddressBookFile(directory.resolve("a/b/book.json"));
    deep.save(ENTRIES);
    assertThat(deep.load().entries()).isEqualTo(ENTRIES);
  }

  @Test
  void onlyItsOwnerMayReadIt() throws IOException {
    Files.writeString(path, "{}");
    Platform.setMode(path, "rw-rw-rw-");
    file.save(ENTRIES);
    Platform.assertPrivate(path);
  }

  @Test
  void aBookTornAnywhereIsSetAsideWithItsContentAndTheStartGoesOn() throws IOException {
    file.save(ENTRIES);
    byte[] whole = Files.readAllBytes(path);
    for (int length = 0; length < whole.length; length++) {
      byte[] torn = Arrays.copyOf(whole, length);
      Files.write(path, torn);
      Loaded loaded = file.load();
      assertThat(loaded.entries()).as("torn at %d", length).isEmpty();
      assertThat(loaded.problem()).as("torn at %d", length).contains("renamed to");
      Path aside = directory.resolve("book.json.corrupt-1");
      assertThat(aside).hasBinaryContent(torn);
      assertThat(path).doesNotExist();
      Files.delete(aside);
    }
  }

  @Test
  void noFlippedBitStopsTheStart() throws IOException {
    file.save(ENTRIES);
    byte[] whole = Files.readAllBytes(path);
    for (int bit = 0; bit < whole.length * 8; bit++) {
      byte[] flipped = whole.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(path, flipped);
      assertThatCode(file::load).as("bit %d", bit).doesNotThrowAnyException();
      Files.deleteIfExists(directory.resolve("book.json.corrupt-1"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "[]",
        "17",
        "{}",
        "{'version':2,'entries':[]}",
        "{'version':'1','entries':[]}",
        "{'version':1}",
        "{'version':1,'entries':{}}",
        "{'version':1,'entries':[1]}",
        "{'version':1,'entries':[null]}",
        "{'version':1,'entries':[]} more"
      })
  void whatIsNoBookIsSetAside(String quoted) throws IOException {
    String text = quoted.replace('\'', '"');
    Files.writeString(path, text);
    Loaded loaded = file.load();
    assertThat(loaded.entries()).isEmpty();
    assertThat(loaded.problem())
        .contains(path + " is not a valid address book")
        .contains("corrupt-1");
    assertThat(directory.resolve("book.json.corrupt-1")).hasContent(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "'address':1,'source':'g','seen':1,'failures':0",
        "'address':'example.org:1','source':'g','seen':1,'failures':0",
        "'address':'1.2.3.4:5','source':null,'seen':1,'failures':0",
        "'address':'1.2.3.4:5','source':'g','seen':-1,'failures':0",
        "'address':'1.2.3.4:5','source':'g','seen':1.5,'failures':0",
        "'address':'1.2.3.4:5','source':'g','seen':1e99,'failures':0",
        "'address':'1.2.3.4:5','source':'g','seen':99999999999999999999,'failures':0",
        "'address':'1.2.3.4:5','source':'g','seen':1,'failures':-1",
        "'address':'1.2.3.4:5','source':'g','seen':1,'failures':0,'reached':null",
        "'address':'1.2.3.4:5','source':'g','seen':1,'failures':0,'anchor':1"
      })
  void aBookWithAnEntryThatIsNoneIsSetAside(String fields) throws IOException {
    file.save(ENTRIES);
    String good = Files.readString(path);
    String bad = ",{" + fields.replace('\'', '"') + "}]";
    Files.writeString(path, good.replace("]}", bad + "}"));
    assertThat(file.load().problem()).contains("renamed to");
  }

  @Test
  void bytesThatAreNoTextAreSetAside() throws IOException {
    Files.write(path, new byte[] {(byte) 0xff, (byte) 0xfe, 0, 1});
    assertThat(file.load().problem()).contains("renamed to");
  }

  @Test
  void aFileFarTooLargeIsNotReadIntoMemory() throws IOException {
    Files.write(path, new byte[(int) AddressBookFile.BYTES_MAX + 1]);
    assertThat(file.load().problem()).contains("limit of " + AddressBookFile.BYTES_MAX + " bytes");
  }

  @Test
  void everyCorruptBookIsKeptUpToABound() throws IOException {
    for (int i = 1; i <= AddressBookFile.CORRUPT_MAX + 2; i++) {
      Files.writeString(path, "corrupt " + i);
      assertThat(file.load().problem()).isNotEmpty();
    }
    assertThat(names()).hasSize(AddressBookFile.CORRUPT_MAX);
    assertThat(directory.resolve("book.json.corrupt-7")).hasContent("corrupt 7");
    assertThat(directory.resolve("book.json.corrupt-" + AddressBookFile.CORRUPT_MAX))
        .hasContent("corrupt " + (AddressBookFile.CORRUPT_MAX + 2));
  }

  @Test
  void aWriteThatWasCutShortLeavesTheOldBookAndDoesNotHinderTheNext() throws IOException {
    file.save(ENTRIES);
    Files.writeString(directory.resolve("book.json.tmp"), "{\"version\":1,\"ent");
    assertThat(file.load().entries()).isEqualTo(ENTRIES);
    file.save(ENTRIES.subList(0, 1));
    assertThat(file.load().entries()).hasSize(1);
  }

  @Test
  void aPlaceThatCannotBeWrittenIsAnExceptionAndTheOldBookStays() throws IOException {
    file.save(ENTRIES);
    Path occupied = directory.resolve("book.json.tmp");
    Files.createDirectories(occupied.resolve("in the way"));
    assertThatThrownBy(() -> file.save(List.of())).isInstanceOf(IOException.class);
    assertThat(file.load().entries()).isEqualTo(ENTRIES);

    AddressBookFile belowAFile = new AddressBookFile(path.resolve("book.json"));
    assertThatThrownBy(() -> belowAFile.save(ENTRIES)).isInstanceOf(IOException.class);
  }

  @Test
  void aDirectoryIsRefusedAndNotMovedAway() {
    AddressBookFile wrong = new AddressBookFile(directory);
    assertThatThrownBy(wrong::load)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("peers.addressBook must name a file, and " + directory + " is a directory");
    assertThat(directory).isDirectory();
  }

  @Test
  void aFullBookIsFarBelowTheBoundOfTheFile() throws IOException {
    KnownAddress longest = new KnownAddress(
        ListenAddress.parse("[2a00:1111:2222:3333:4444:5555:6666:7777]:65535"),
        "6.255.255.255.255",
        KnownAddress.SECONDS_MAX,
        Integer.MAX_VALUE,
        KnownAddress.SECONDS_MAX,
        false);
    file.save(Collections.nCopies(AddressBook.TOLD_MAX, longest));
    assertThat(Files.size(path)).isLessThan(AddressBookFile.BYTES_MAX / 2);
  }

  private List<String> names() {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(one -> one.getFileName().toString()).toList();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
