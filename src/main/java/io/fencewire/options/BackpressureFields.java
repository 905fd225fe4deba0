package io.fencewire.options;

import io.fencewire.policy.GroupHubList;
import io.fencewire.storage.journal.Backpressure;
import io.vertx.core.json.JsonObject;
import java.text.Normalizer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The fields of a retention rule that make it refuse new messages when it is full. */
final class BackpressureFields {
  private static final int READERS_MAX = 16;

  /** The length of the longest message. */
  private static final long SHARE_MIN = 128L << 10;

  private static final OptionType<String> NAME = OptionType.text("a reader's name", "(?s).{1,255}");
  private static final OptionType<String> NODE =
      OptionType.text("an identity, or a member's name", "\\S{1,255}");
  private static final OptionType<List<Backpressure.AwaitedReader>> READERS = RuleList.kind(
      "a list such as [{\"name\": \"billing\", \"node\": \"office\"}], or [] to wait only for copies",
      READERS_MAX,
      List.of("name", "node", "hubs", "hubRole"),
      (entry, earlier) -> readReader(entry),
      BackpressureFields::writeReader,
      entry -> Optional.empty());

  private enum WhenFull {
    /** The oldest messages are deleted. */
    EVICT,
    /** New messages are not taken. */
    REFUSE
  }

  private BackpressureFields() {}

  /** Null for a rule that evicts. */
  static @Nullable Backpressure read(RuleList.Entry entry, long keepBytes) {
    Long share = entry.optional("keepPerAuthor", OptionType.largeSize(SHARE_MIN));
    Boolean requiresCopy = entry.optional("requireCopy", OptionType.flag());
    if (entry.optional("whenFull", OptionType.choice(WhenFull.class)) != WhenFull.REFUSE) {
      if (share != null || entry.optional("readers", READERS) != null) {
        throw entry.wrong("readers and keepPerAuthor need \"whenFull\": \"refuse\"");
      }
      if (requiresCopy != null) {
        throw entry.wrong("requireCopy needs \"whenFull\": \"refuse\"");
      }
      return null;
    }
    if (share != null && share > keepBytes) {
      throw entry.wrong("keepPerAuthor is more than keep");
    }
    List<Backpressure.AwaitedReader> readers =
        entry.required("readers", READERS).stream().distinct().toList();
    if (readers.isEmpty() && Boolean.FALSE.equals(requiresCopy)) {
      throw entry.wrong("\"requireCopy\": false needs readers, or the rule would wait for nothing");
    }
    return new Backpressure(readers, share == null ? Backpressure.NO_SHARE : share, requiresCopy);
  }

  private static Backpressure.AwaitedReader readReader(RuleList.Entry entry) {
    GroupHubList hubs = GroupKeys.hubs(entry);
    if (!hubs.isEmpty()) {
      if (entry.optional("node", NODE) != null) {
        throw entry.wrong("give only one of node, hubs and hubRole");
      }
      return new Backpressure.AwaitedReader(entry.required("name", NAME), hubs);
    }
    return new Backpressure.AwaitedReader(
        entry.required("name", NAME),
        Normalizer.normalize(
            Objects.requireNonNullElse(entry.optional("node", NODE), ""), Normalizer.Form.NFC));
  }

  /** Adds the fields to those of a rule. */
  static void write(@Nullable Backpressure backpressure, JsonObject rule) {
    if (backpressure != null) {
      rule.put("whenFull", "refuse").put("readers", READERS.write().apply(backpressure.readers()));
      if (backpressure.requiresCopy() != null) {
        rule.put("requireCopy", backpressure.requiresCopy());
      }
      if (backpressure.authorBytes() != Backpressure.NO_SHARE) {
        rule.put("keepPerAuthor", QuantityFormatter.text(backpressure.authorBytes()));
      }
    }
  }

  private static JsonObject writeReader(Backpressure.AwaitedReader reader) {
    JsonObject json = JsonObject.of("name", reader.name());
    GroupKeys.writeHubs(reader.hubs(), json);
    return reader.node().isEmpty() || !reader.hubs().isEmpty()
        ? json
        : json.put("node", reader.node());
  }
}
