package io.fencewire.protocol.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.fencewire.common.PrivateFiles;
import io.fencewire.house.OddDrive;
import io.fencewire.house.Platform;
import io.fencewire.peer.PeerId;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyFileTest {
  // RFC 8032, section 7.1, test 1.
  private static final String SEED =
      "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60";
  private static final PeerId IDENTITY =
      PeerId.parse("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");
  private static final String LINE = "fencewire-ed25519 " + SEED;

  private final SecureRandom random = new SecureRandom();

  @TempDir
  Path directory;

  private Path path = Path.of("");

  private final String home = System.getProperty("user.home");

  @AfterEach
  void restoreHome() {
    System.setProperty("user.home", home);
  }

  @BeforeEach
  void name(@TempDir Path ownHome) {
    System.setProperty("user.home", ownHome.toString());
    path = directory.resolve("node.key");
  }

  @Test
  void aChangedDigitIsDamageButAPastedKeyIsNot() throws IOException {
    load(path);
    Files.writeString(path, Files.readString(path).replaceAll("(?m)^fencewire-ed25519 .*", LINE));
    assertThat(load(path).peerId()).isEqualTo(IDENTITY);

    Files.writeString(path, KeyComment.PREFIX + IDENTITY + "\n" + LINE.replace("7f60", "7f61"));
    assertThatIOException()
        .isThrownBy(() -> load(path))
        .withMessageContainingAll("is damaged", IDENTITY.toString(), "restore")
        .withMessageNotContaining(SEED.substring(0, 16));
  }

  /** A full disk names no file either. */
  @Test
  void whatFailsWhileTheKeyIsWrittenNamesTheFile() {
    Thread.currentThread().interrupt();
    try {
      assertThatIOException()
          .isThrownBy(() -> load(path))
          .withMessageContaining(path + " can't be written");
    } finally {
      Thread.interrupted();
    }
    assertThat(path).doesNotExist();
  }

  @Test
  void theFirstStartMakesTheKeyAndTheNextLoadsIt() throws IOException {
    SigningIdentity made = load(path);
    byte[] content = Files.readAllBytes(path);
    SigningIdentity loaded = load(path);
    assertThat(loaded.peerId()).isEqualTo(made.peerId());
    assertThat(Files.readAllBytes(path)).isEqualTo(content);
    assertThat(made.verify(loaded.peerId(), new byte[] {1}, loaded.sign(new byte[] {1})))
        .isTrue();
  }

  @Test
  void aNewKeyIsForItsOwnerAloneAndStandsAlone() throws IOException {
    load(path);
    Platform.assertPrivate(directory.resolve("node.key"));
    assertThat(listing()).containsExactly(path);
  }

  @Test
  void aNewKeyFileExplainsItself() throws IOException {
    SigningIdentity made = load(path);
    List<String> lines = Files.readAllLines(path);
    assertThat(lines).hasSize(3);
    assertThat(lines.get(0)).startsWith("# ").contains("keep it secret");
    assertThat(lines.get(1)).startsWith("# ").endsWith(made.peerId().toString());
    assertThat(lines.get(2)).matches("fencewire-ed25519 [0-9a-f]{64}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        LINE,
        LINE + "\n",
        "# a comment\n\n  # another\n" + LINE + "\n# the end\n",
        "# from an editor of another system\r\n" + LINE + "\r\n",
        "\t fencewire-ed25519 \t 9D61B19DEFFD5A60BA844AF492EC2CC44449C5697B326919703BAC031CAE7F60 \n"
      })
  void aKeyWrittenByHandIsRead(String content) throws IOException {
    write(content);
    assertThat(load(path).peerId()).isEqualTo(IDENTITY);
  }

  /** Notepad and PowerShell begin a file with a mark, or write UTF-16. */
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aKeySavedWithAByteOrderMarkIsRead(String encoding) throws IOException {
    write("");
    Files.write(path, ("\ufeff# für uns\r\n" + LINE).getBytes(Charset.forName(encoding)));
    assertThat(load(path).peerId()).isEqualTo(IDENTITY);
  }

  @Test
  void aCommentInAnOlderEncodingHarmsNoKey() throws IOException {
    write("");
    Files.write(path, ("# für uns\n" + LINE).getBytes(StandardCharsets.ISO_8859_1));
    assertThat(load(path).peerId()).isEqualTo(IDENTITY);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|holds no key: one line must be 'fencewire-ed25519 <64 hexadecimal digits>'",
        "'# only a comment'|holds no key",
        "'# it is next\nfencewire-ed25519 9d61b19d'|is invalid in line 2",
        "'fencewire-ed25519'|is invalid in line 1",
        "'" + SEED + "'|is invalid in line 1",
        "'ed25519 " + SEED + "'|is invalid in line 1",
        "'" + LINE + "00'|is invalid in line 1",
        "'" + LINE + " # mine'|is invalid in line 1",
        "'fencewire-ed25519 zz61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60'"
            + "|is invalid in line 1",
        "'" + LINE + "\u200b'|or a # comment; it has U+200B (ZERO WIDTH SPACE)",
        "'\"" + LINE + "\"'|or a # comment; it has quotes around it",
        "'" + LINE + "\n\n" + LINE + "'|has a second key in line 3",
      })
  void aBrokenFileIsRefusedAndLeftAlone(String content, String problem) throws IOException {
    write(content);
    refusedWith(problem);
    assertThat(Files.readString(path)).isEqualTo(content);
    assertThat(listing()).containsExactly(path);
  }

  @Test
  void bytesThatAreNoTextAreRefused() throws IOException {
    write("");
    Files.write(path, new byte[] {(byte) 0xff, 0, (byte) 0xfe, 10});
    refusedWith("is invalid in line 1");
  }

  @Test
  void aFileTooLongForAKeyIsNotRead() throws IOException {
    write(LINE + "\n" + "#".repeat(5000));
    refusedWith("too many for one line");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-r-----", "rw----r--", "rw--w----", "rw-----w-", "rw-rw-rw-"})
  void aFileThatOthersCanUseIsRefused(String permissions) throws IOException {
    Platform.assumePosix(path);
    write(LINE);
    Platform.setMode(path, permissions);
    refusedWith("is accessible to other users (" + permissions + "): make it private with"
        + " 'chmod 600 " + path + "'");
    assertThat(permissions()).isEqualTo(permissions);
  }

  @Test
  void aFileItsOwnerCanOnlyReadWillDo() throws IOException {
    write(LINE);
    Platform.setMode(path, "r--------");
    assertThat(load(path).peerId()).isEqualTo(IDENTITY);
  }

  @Test
  void aDirectoryIsRefused() throws IOException {
    Files.createDirectory(path);
    refusedWith("is a directory: name a file, such as " + path.resolve("fencewire.key"));
  }

  @Test
  void aMissingDirectoryIsNamed() {
    path = directory.resolve("missing").resolve("node.key");
    refusedWith("there is no directory " + directory.resolve("missing"));
  }

  @Test
  void aLinkToAKeyIsFollowedAndOneToNothingIsRefused() throws IOException {
    write(LINE);
    Path link = Platform.linkOrSkip(directory.resolve("link.key"), path);
    assertThat(load(link).peerId()).isEqualTo(IDENTITY);
    Files.delete(path);
    path = link;
    refusedWith("NoSuchFileException");
    assertThat(listing()).containsExactly(link);
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_LINKS", "NO_FOLDER_SYNC"})
  void aKeyIsMadeOnDrivesThatLackSomething(OddDrive.Oddity oddity) throws IOException {
    path = OddDrive.at(directory, oddity, OddDrive.Oddity.NO_LINKS).resolve("node.key");
    SigningIdentity made = load(path);
    assertThat(load(path).peerId()).isEqualTo(made.peerId());
    Platform.assertPrivate(directory.resolve("node.key"));
    assertThat(listing()).containsExactly(directory.resolve("node.key"));
  }

  @Test
  void whereEveryFileIsEverybodysNoKeyIsMadeAndAnotherPlaceIsNamed() throws IOException {
    Platform.assumePosix(path);
    path = OddDrive.at(directory, OddDrive.Oddity.ALL_MAY_ALL).resolve("node.key");
    refusedWith("can't be created: other users can access every file in " + directory
        + ", and chmod can't change that; name a file elsewhere with 'key', such as "
        + System.getProperty("user.home") + "/fencewire.key");
    assertThat(listing()).isEmpty();
  }

  @Test
  void whereChmodHasNoEffectItIsNotAdvised() throws IOException {
    Platform.assumePosix(path);
    write(LINE);
    path = OddDrive.at(directory, OddDrive.Oddity.ALL_MAY_ALL).resolve("node.key");
    refusedWith("is accessible to other users (rwxrwxrwx): chmod can't change that here, so"
        + " copy it with 'install -m 600 " + path + " " + System.getProperty("user.home")
        + "/fencewire.key' and name the copy with 'key'");
  }

  @Test
  void aKeyOfSomebodyElseIsRefusedWithItsOwner() throws IOException {
    write(LINE);
    String owner = Files.getOwner(path).toString();
    path = OddDrive.at(directory, OddDrive.Oddity.FILES_OF_OTHERS).resolve("node.key");
    refusedWith("can't be read, and belongs to '" + owner + "': chown it to the user");
  }

  /** Root may write everywhere but here. */
  @Test
  void aFolderWhereNothingCanBeMadeIsNamedAndAnotherPlace() {
    Platform.assumePosix(path);
    path = Path.of("/proc/self/node.key");
    assumeThat(path.getParent()).exists();
    refusedWith("can't be created in /proc/self (NoSuchFileException): name a file elsewhere");
  }

  @Test
  void ofManyThatStartAtOnceOneMakesTheKeyAndAllHaveIt() throws Exception {
    startTogether();
  }

  @Test
  void ofManyThatStartAtOnceWhereThereAreNoLinksOneMakesTheKeyToo() throws Exception {
    path = OddDrive.at(directory, OddDrive.Oddity.NO_LINKS).resolve("node.key");
    startTogether();
  }

  private void startTogether() throws Exception {
    int starts = 8;
    ExecutorService threads = Executors.newFixedThreadPool(starts);
    try {
      CyclicBarrier together = new CyclicBarrier(starts);
      Callable<PeerId> start = () -> {
        together.await(10, TimeUnit.SECONDS);
        return load(path).peerId();
      };
      Set<PeerId> identities = new HashSet<>();
      for (Future<PeerId> future :
          Stream.generate(() -> threads.submit(start)).limit(starts).toList()) {
        identities.add(future.get(10, TimeUnit.SECONDS));
      }
      assertThat(identities).hasSize(1);
      assertThat(listing()).containsExactly(directory.resolve("node.key"));
    } finally {
      threads.shutdownNow();
    }
  }

  private void refusedWith(String problem) {
    assertThatIOException()
        .isThrownBy(() -> load(path))
        .withMessageStartingWith("key file " + path)
        .withMessageContaining(problem)
        .satisfies(e -> assertThat(e.getMessage()).doesNotContain(SEED.substring(2, 8)));
  }

  private void write(String content) throws IOException {
    PrivateFiles.createFile(path);
    Files.writeString(path, content);
  }

  private String permissions() throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  private List<Path> listing() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  private SigningIdentity load(Path file) throws IOException {
    return KeyFile.loadOrCreate(file, Ed25519Identity.KEY_FORM, random);
  }
}
