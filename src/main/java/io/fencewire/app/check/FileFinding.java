package io.fencewire.app.check;

import io.fencewire.storage.journal.ReaderName;
import java.nio.file.Path;
import java.util.List;

/**
 * What is wrong with one file.
 *
 * @param consequence what a node does about it; empty if the problem says that
 * @param topics the topics that it may affect
 * @param readers the readers that it may affect
 */
public record FileFinding(
    Path file,
    Severity severity,
    String problem,
    String consequence,
    List<String> topics,
    List<ReaderName> readers) {
  /** How bad a finding is. */
  public enum Severity {
    /** A crash or the backup of a running node explains it, or a node has dealt with it. */
    NOTE,
    /** The file is damaged, missing or unreadable. */
    DAMAGED,
    /** A node has found damage, and no operator has acknowledged it. */
    SET_ASIDE,
    /** A newer release has written it. */
    NEWER
  }
}
