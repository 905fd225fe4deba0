package io.fencewire.app.check;

import io.fencewire.common.TextFileDecoder;
import io.fencewire.policy.Invitation;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.StartCounter;
import io.fencewire.protocol.identity.aleo.AleoKeyFormat;
import io.fencewire.refresh.AddressBookFile;
import io.fencewire.service.members.OwnerStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The text files of a node or an owner. An operator can choose their names, so their content counts too. */
public enum TextFileKind {
  /** A node's private key. */
  NODE_KEY("the node does not start"),
  /** The owner key or the root key of a private network. */
  OWNER_KEY("the commands that need it fail"),
  /** The number of the last start. */
  START_NUMBER("the clock numbers the next start"),
  /** The addresses of known peers. */
  ADDRESS_BOOK("the node starts from peers.bootstrap");

  private static final int START_BYTES = 4_096;

  final String consequence;

  TextFileKind(String consequence) {
    this.consequence = consequence;
  }

  /** Null for any other file. Blocks. */
  public static @Nullable TextFileKind of(Path file) throws IOException {
    String name = String.valueOf(file.getFileName());
    // Closing a lock file would release the lock of this process.
    if (name.matches("(.*\\.)?(lock|tmp|draft)") || isSetAside(name)) {
      return null;
    }
    if (name.equals(OwnerStore.OWNER_KEY) || name.equals(OwnerStore.ROOT_KEY)) {
      return start(file).contains(Ed25519Identity.KEY_FORM.mark()) ? NODE_KEY : OWNER_KEY;
    }
    if (name.endsWith(".starts")) {
      return START_NUMBER;
    }
    if (name.matches("(fencewire|address)-book\\.json")
        || start(file).startsWith("{\"version\":1,\"entries\":")) {
      return ADDRESS_BOOK;
    }
    return name.matches("(fencewire|member|command)\\.key")
            || start(file).startsWith("# The private key of a Fencewire node")
            || (!name.endsWith(".json") && Files.exists(file.resolveSibling(name + ".starts")))
        ? NODE_KEY
        : null;
  }

  /** Whether a node has set this start number or address book aside. */
  static boolean isSetAside(String name) {
    return name.matches(".*\\.(starts\\.damaged|corrupt-[0-9]+)");
  }

  /** The first characters of a file. Without zero bytes, UTF-16 reads like ASCII. */
  private static String start(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(START_BYTES), StandardCharsets.ISO_8859_1).replace("\0", "");
    }
  }

  /** Fails if the file is damaged. Blocks. */
  void check(Path file, Consumer<String> warnings) throws IOException {
    switch (this) {
      case NODE_KEY ->
        KeyFile.check(
            file,
            start(file).contains(AleoKeyFormat.FORM.mark())
                ? AleoKeyFormat.FORM
                : Ed25519Identity.KEY_FORM,
            warnings);
      case OWNER_KEY ->
        Invitation.parse(
            TextFileDecoder.loosely(Files.readAllBytes(file)),
            file.endsWith(OwnerStore.ROOT_KEY)
                ? Invitation.Kind.ROOT_KEY
                : Invitation.Kind.OWNER_KEY);
      case START_NUMBER -> StartCounter.read(file);
      case ADDRESS_BOOK -> AddressBookFile.check(file);
    }
  }
}
