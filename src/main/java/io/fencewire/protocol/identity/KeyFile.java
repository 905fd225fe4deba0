package io.fencewire.protocol.identity;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.fencewire.common.AtomicFiles;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.common.PrivateFiles;
import io.fencewire.common.TextFileDecoder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with a node's private key: one line in the network's {@link KeyFormat}. Empty lines and
 * comments that start with {@code #} are skipped.
 */
public final class KeyFile {
  private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);

  /** Which key it is, by what its line begins with. */
  private static final Map<String, String> KINDS =
      Map.of("fencewire-ed25519", "a private network", "APrivateKey1", "an Aleo account");

  static final long SIZE_MAX = 4096;

  /** Beyond what is written, for some systems keep others from reading what is locked. */
  private static final long LOCKED_BYTE = 1 << 20;

  /**
   * What the names of system properties begin with that say which nodes of this process use which
   * keys. (A process loses its lock on a file when it closes that file anywhere, so it must not even
   * look at one that it has locked. Two applications in one web server have this class twice, and
   * nothing but the JDK in common.)
   */
  private static final String IN_USE = "fencewire.key.used:";

  private static final Set<PosixFilePermission> OWNER_MAY = EnumSet.of(
      PosixFilePermission.OWNER_READ,
      PosixFilePermission.OWNER_WRITE,
      PosixFilePermission.OWNER_EXECUTE);

  private final Path path;
  private final Path directory;
  private final KeyFormat form;
  private final SecureRandom random;

  private KeyFile(Path path, KeyFormat form, SecureRandom random) {
    this.path = path;
    this.form = form;
    this.random = random;
    Path parent = path.toAbsolutePath().getParent();
    this.directory = parent == null ? path : parent;
  }

  /**
   * Reads the key; on the first start, when there is no such file, makes it with a key drawn from
   * {@code random}. What exists is never written to, whatever is wrong with it.
   *
   * @throws IOException if it can't be read or made, is not a key file, or others than its owner
   *     have any right to it (checked where the file system knows POSIX permissions). The message
   *     says what is wrong and what would be right, and never quotes the file
   */
  public static SigningIdentity loadOrCreate(Path path, KeyFormat form, SecureRandom random)
      throws IOException {
    KeyFile file = new KeyFile(path, form, random);
    try {
      if (!Files.exists(path, NOFOLLOW_LINKS)) {
        file.create();
      }
      return file.load(file::privacyRemedy);
    } catch (AccessDeniedException e) {
      IOException refused = file.refused("can't be read, and belongs to '" + Files.getOwner(path)
          + "': chown it to the user that runs the node, or set 'key' to another file");
      refused.initCause(e);
      throw refused;
    } catch (FileSystemException | UnsupportedOperationException e) {
      // Its own message is often no more than the path; the name of its class is what went wrong.
      throw new IOException("key file " + path + " can't be read or created: " + e, e);
    }
  }

  /**
   * Reads an existing key as {@link #loadOrCreate} does. It writes nothing, so it does not try out
   * whether the file system can make a file private.
   */
  public static SigningIdentity read(Path path, KeyFormat form) throws IOException {
    KeyFile file = new KeyFile(path, form, new SecureRandom());
    return file.load(file::chmodRemedy);
  }

  /** Fails or warns as a start would if the content of a key file is damaged. It changes nothing. */
  public static void check(Path path, KeyFormat form, Consumer<String> warnings)
      throws IOException {
    new KeyFile(path, form, new SecureRandom()).keyIn(Files.readAllBytes(path), warnings);
  }

  /**
   * Makes a new key, drawn from {@code random}, and reads it back.
   *
   * @throws IOException if the file exists, whatever it is, or can't be made
   */
  public static SigningIdentity make(Path path, KeyFormat form, SecureRandom random)
      throws IOException {
    if (Files.exists(path, NOFOLLOW_LINKS)) {
      throw new KeyFile(path, form, random)
          .refused("already exists and was not overwritten: name another file");
    }
    return loadOrCreate(path, form, random);
  }

  /**
   * Keeps other nodes of this machine from using the key, until the answer is closed or the process
   * ends. The lock is on a file beside the key, which says who has it. Where none can be made, as
   * in a folder that can only be read, only the nodes of this process are kept from it.
   *
   * @throws IOException if another node uses the key; the message says which one
   */
  public static Closeable lock(Path path, String node) throws IOException {
    Path key = path.toRealPath();
    String user = "node '" + node + "' of process " + ProcessHandle.current().pid();
    Object other = System.getProperties().putIfAbsent(IN_USE + key, user);
    if (other != null) {
      throw usedBy(other.toString(), path);
    }
    FileChannel lock = null;
    try {
      lock = lockBeside(key, user);
    } catch (UsedElsewhere elsewhere) {
      System.clearProperty(IN_USE + key);
      throw usedBy(String.valueOf(elsewhere.getMessage()), path);
    } catch (IOException | UnsupportedOperationException noLocksHere) {
      LOG.debug("Failed to create a lock file next to {}", path, noLocksHere);
    }
    FileChannel held = lock;
    return () -> {
      try {
        if (held != null) {
          held.close();
        }
      } finally {
        System.clearProperty(IN_USE + key);
      }
    };
  }

  private static FileChannel lockBeside(Path key, String user) throws IOException {
    Path beside = key.resolveSibling(key.getFileName() + ".lock");
    FileChannel channel = FileChannel.open(beside, CREATE, READ, WRITE);
    try {
      if (channel.tryLock(LOCKED_BYTE, 1, false) == null) {
        throw new UsedElsewhere(Files.readString(beside).strip());
      }
      channel.truncate(0).write(ByteBuffer.wrap(user.getBytes(StandardCharsets.UTF_8)));
      return channel;
    } catch (IOException problem) {
      channel.close();
      throw problem;
    }
  }

  private static IOException usedBy(String user, Path path) {
    return new IOException(
        "key file " + path + " is used by " + user + ": two nodes with one key"
            + " can't connect to each other; set 'key' to a separate file for each, or give each its own --data");
  }

  private static final class UsedElsewhere extends IOException {
    private static final long serialVersionUID = 1;

    private UsedElsewhere(String user) {
      super(user);
    }
  }

  private SigningIdentity load(Supplier<String> remedy) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
    if (attributes.isDirectory()) {
      throw refused("is a directory: name a file, such as " + path.resolve("fencewire.key"));
    }
    if (!attributes.isRegularFile()) {
      throw refused("is neither a file nor a directory: name a regular file");
    }
    if (attributes.size() > SIZE_MAX) {
      throw refused(
          "has " + attributes.size() + " bytes, too many for one line '" + form.line() + "'");
    }
    checkOwnerOnly(remedy);
    Consumer<String> log = warning -> LOG.warn("Key file {} {}", path, warning);
    PrivateFiles.checkAcl(path, log); // earlier releases made such keys, which must still load
    return keyIn(Files.readAllBytes(path), log);
  }

  private void checkOwnerOnly(Supplier<String> remedy) throws IOException {
    if (PrivateFiles.isPosix(path) && !isPrivate(path)) {
      throw refused("is accessible to other users ("
          + PosixFilePermissions.toString(Files.getPosixFilePermissions(path))
          + "): " + remedy.get() + ", and consider who may have read it");
    }
  }

  private String privacyRemedy() {
    return canBeMadePrivate()
        ? chmodRemedy()
        : "chmod can't change that here, so copy it with 'install -m 600 " + path + " "
            + elsewhere() + "' and name the copy with 'key'";
  }

  private String chmodRemedy() {
    return "make it private with 'chmod 600 " + path + "'";
  }

  private static boolean isPrivate(Path file) throws IOException {
    return OWNER_MAY.containsAll(Files.getPosixFilePermissions(file));
  }

  /**
   * False if the file belongs to another user, is read-only, or lies where every user can use every
   * file.
   */
  private boolean canBeMadePrivate() {
    try {
      Files.setPosixFilePermissions(path, Files.getPosixFilePermissions(path));
    } catch (IOException | UnsupportedOperationException refused) {
      return false;
    }
    return !Boolean.FALSE.equals(keepsPermissions(directory));
  }

  /** Whether a new file can be private in this folder; null if none can be made there. */
  private static @Nullable Boolean keepsPermissions(Path folder) {
    try {
      Path tried = Files.createTempFile(folder, ".fencewire", null);
      try {
        return isPrivate(tried);
      } finally {
        Files.delete(tried);
      }
    } catch (IOException | UnsupportedOperationException noFiles) {
      return null;
    }
  }

  /** A file that can be private: in the home directory, if that is a place for it. */
  private static String elsewhere() {
    Path home = Path.of(System.getProperty("user.home", "")).toAbsolutePath();
    return (Boolean.TRUE.equals(keepsPermissions(home)) ? home : Path.of("DIRECTORY"))
        .resolve("fencewire.key")
        .toString();
  }

  private SigningIdentity keyIn(byte[] content, Consumer<String> warnings) throws IOException {
    int number = 0;
    SigningIdentity key = null;
    for (String line : text(content).lines().toList()) {
      number++;
      if (!line.isBlank() && !line.strip().startsWith("#")) {
        key = keyOf(line.strip(), number, key);
        checkComment(text(content), line.strip(), key, warnings);
      }
    }
    if (key == null) {
      throw refused("holds no key: one line must be '" + form.line() + "'");
    }
    return key;
  }

  /** A flipped bit would turn the key into another valid one. */
  private void checkComment(
      String text, String line, SigningIdentity key, Consumer<String> warnings) throws IOException {
    String stated = KeyComment.identityIn(text);
    if (stated == null || stated.equals(key.peerId().toString())) {
      return;
    }
    if (KeyComment.isNear(
        line, stated, other -> form.read(other, random), key instanceof Ed25519Identity)) {
      throw refused("is damaged: it no longer gives the identity " + stated
          + "; restore it from a backup, or delete it for a new identity");
    }
    warnings.accept("gives the identity " + key.peerId() + ", but its comment names " + stated
        + ". If you have replaced the key, delete that comment; else restore the file");
  }

  private String text(byte[] content) throws IOException {
    try {
      return TextFileDecoder.loosely(content);
    } catch (IllegalArgumentException noText) {
      throw refused("is invalid in " + noText.getMessage());
    }
  }

  private SigningIdentity keyOf(String line, int number, @Nullable SigningIdentity before)
      throws IOException {
    SigningIdentity key = form.read(line, random);
    if (key == null) {
      checkOtherKind(line);
      throw refused("is invalid in line " + number + ": it should be '" + form.line()
          + "' or a # comment" + InvisibleCharacters.hint(line));
    }
    if (before != null) {
      throw refused("has a second key in line " + number + ": there must be one");
    }
    return key;
  }

  /** Most likely nothing is wrong with the file, but with the network. */
  private void checkOtherKind(String line) throws IOException {
    for (Map.Entry<String, String> kind : KINDS.entrySet()) {
      if (line.startsWith(kind.getKey()) && !form.mark().equals(kind.getKey())) {
        throw refused("holds the key of " + kind.getValue() + ", and here it must be one of "
            + KINDS.get(form.mark()) + ": name another file with 'key', or another network with"
            + " 'network.protocol'");
      }
    }
  }

  /**
   * Writes a draft beside the file, private from the moment it exists, and gives it the file's name
   * once it is on the disk. A link, unlike a rename, fails if the name is taken: of two processes
   * that start at once, one makes the key and both load it.
   */
  private void create() throws IOException {
    if (!Files.isDirectory(directory)) {
      throw refused("can't be created: there is no directory " + directory + "; create it first");
    }
    Path draft = directory.resolve("." + path.getFileName() + "." + random.nextLong() + ".draft");
    makePrivate(draft);
    try {
      if (PrivateFiles.isPosix(path) && !isPrivate(draft)) {
        throw refused(
            "can't be created: other users can access every file in " + directory + ", and chmod"
                + " can't change that; name a file elsewhere with 'key', such as " + elsewhere());
      }
      write(draft, text(form.draw(random)).getBytes(StandardCharsets.UTF_8));
      name(draft);
    } finally {
      Files.deleteIfExists(draft);
    }
    AtomicFiles.syncDirectory(directory);
  }

  private void makePrivate(Path draft) throws IOException {
    try {
      PrivateFiles.createFile(draft);
    } catch (FileSystemException | ReadOnlyFileSystemException e) {
      String reason = e instanceof FileSystemException named ? named.getReason() : null;
      String why = reason == null ? e.getClass().getSimpleName() : reason;
      IOException refused = refused("can't be created in " + directory + " (" + why
          + "): name a file elsewhere with 'key', such as " + elsewhere());
      refused.initCause(e);
      throw refused;
    }
  }

  private void write(Path draft, byte[] content) throws IOException {
    try (FileChannel channel = FileChannel.open(draft, WRITE)) {
      ByteBuffer buffer = ByteBuffer.wrap(content);
      while (buffer.hasRemaining()) {
        channel.write(buffer);
      }
      channel.force(true);
    } catch (FileSystemException named) {
      throw named;
    } catch (IOException e) { // a full disk does not say where
      throw new IOException("key file " + path + " can't be written: " + e.getMessage(), e);
    }
  }

  private void name(Path draft) throws IOException {
    try {
      Files.createLink(path, draft);
    } catch (FileAlreadyExistsException made) {
      LOG.debug("Key file {} was created by another process", path, made);
    } catch (FileSystemException | UnsupportedOperationException noLinksHere) {
      rename(draft);
    }
  }

  /**
   * Gives the draft its name where there are no links, as on USB sticks and network drives. A lock
   * takes care that only one of several processes does so, and this monitor, which all applications
   * of a process share, that only one of its threads does.
   */
  private void rename(Path draft) throws IOException {
    Path turn = directory.resolve("." + path.getFileName() + ".turn");
    synchronized (Runtime.getRuntime()) {
      try (FileChannel channel = FileChannel.open(turn, CREATE, WRITE)) {
        lockIfPossible(channel);
        if (!Files.exists(path, NOFOLLOW_LINKS)) {
          Files.move(draft, path);
        }
      } finally {
        Files.deleteIfExists(turn);
      }
    }
  }

  private void lockIfPossible(FileChannel channel) {
    try {
      channel.lock();
    } catch (IOException | UnsupportedOperationException noLocksHere) {
      LOG.debug("Creating key file {} without a lock", path, noLocksHere);
    }
  }

  private String text(String key) {
    SigningIdentity identity =
        Objects.requireNonNull(form.read(key, random), "a generated key must be valid");
    return """
        # The private key of a Fencewire node. Anyone who has it can pose as the node: keep it secret.
        %s
        %s
        """.formatted(KeyComment.PREFIX + form.named(identity), key);
  }

  private IOException refused(String why) {
    return new IOException("key file " + path + " " + why);
  }
}
