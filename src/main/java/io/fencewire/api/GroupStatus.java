package io.fencewire.api;

import io.fencewire.bus.message.ReaderMessage.KnownReader;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** A consumer group, as its hub sees it. */
public final class GroupStatus {
  private final KnownReader reader;
  private final List<Member> members;
  private final List<Hub> hubs;
  private final @Nullable String hubRole;
  private final List<BlockingMessage> blocked;
  private final @Nullable Integer blockedAuthors;

  GroupStatus(JsonObject json, List<KnownReader> readers) {
    String name = json.getString("name");
    String selector = json.getString("selector");
    reader = readers.stream()
        .filter(one -> one.name().equals(name) && one.topic().equals(selector))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(
            "the reader of group '" + name + "' has not started yet; retry"));
    members = json.getJsonArray("members").stream()
        .map(one -> new Member((JsonObject) one))
        .toList();
    blocked = json.getJsonArray("blocked", new JsonArray()).stream()
        .map(one -> new BlockingMessage((JsonObject) one))
        .toList();
    blockedAuthors = json.getInteger("blockedAuthors");
    hubRole = json.getString("hubRole");
    hubs = json.getJsonArray("hubs", new JsonArray()).stream()
        .map(one -> new Hub((JsonObject) one))
        .toList();
  }

  /** Its name, which is also that of its reader. */
  public String name() {
    return reader.name();
  }

  /** Its topic, or the text of its pattern. */
  public String topic() {
    return reader.topicText();
  }

  /** Its pattern; empty if it reads one topic. */
  public Optional<TopicPattern> pattern() {
    return Optional.of(reader.topic())
        .filter(TopicSelector::isPattern)
        .map(TopicSelector::of)
        .map(TopicPattern::new);
  }

  /** See {@link ReaderStatus#lag}. */
  public long lag() {
    return reader.lag();
  }

  /** How many dead letters it has. */
  public long deadLetters() {
    return reader.deadLetters();
  }

  /**
   * The messages that hold up later ones of their authors: the oldest of each author, for the 20 longest waits. Such a
   * message has failed, has been in its handler for 5 s, or finds no space among the dead letters. Or so many messages
   * of its key wait that the author's other keys have waited for a minute. Only the active hub lists them.
   */
  public List<BlockingMessage> blocked() {
    return blocked;
  }

  /** How many authors have a {@linkplain #blocked blocking message}. Empty if this hub does not deliver, and so can't tell. */
  public OptionalInt blockedAuthors() {
    return blockedAuthors == null ? OptionalInt.empty() : OptionalInt.of(blockedAuthors);
  }

  /** Its instances, the oldest first. */
  public List<Member> members() {
    return members;
  }

  /** The hubs that share its state, with this one. Empty if this hub has the group alone. A standby has no members. */
  public List<Hub> hubs() {
    return hubs;
  }

  /** The role that names its hubs; empty if they are listed, or if this hub has the group alone. */
  public Optional<String> hubRole() {
    return Optional.ofNullable(hubRole);
  }

  @Override
  public String toString() {
    return "GroupStatus[name=" + name() + ", topic=" + topic() + ", lag=" + lag() + ", deadLetters="
        + deadLetters() + ", members=" + members + (blocked.isEmpty() ? "" : ", blocked=" + blocked)
        + (hubs.isEmpty() ? "" : ", hubs=" + hubs) + "]";
  }

  /** A message that holds up the later ones of its author and key. */
  public static final class BlockingMessage {
    private final JsonObject json;

    private BlockingMessage(JsonObject json) {
      this.json = json;
    }

    /** Its id. */
    public MessageId id() {
      return MessageId.parse(json.getString("id"));
    }

    /** The node that has published it. */
    public PeerId author() {
      return id().log().author();
    }

    /** Its author's member name; empty in an open network, and if the hub does not know it. */
    public String authorName() {
      return json.getString("name");
    }

    /** Its topic. */
    public String topic() {
      return json.getString("topic");
    }

    /** Its key; empty if it has none. */
    public String key() {
      return json.getString("key");
    }

    /** How many attempts have failed. */
    public int attempts() {
      return json.getInteger("attempts");
    }

    /** How long it has waited in this hub's reader. A restart or a takeover resets that. */
    public Duration waited() {
      return Duration.ofMillis(json.getLong("millis"));
    }

    /** Why it is not finished, such as the handler's last error. The text is for people. */
    public String cause() {
      return json.getString("cause");
    }

    @Override
    public String toString() {
      return json.encode();
    }
  }

  /** One hub of the group, as the asked hub sees it. */
  public static final class Hub {
    private final JsonObject json;

    private Hub(JsonObject json) {
      this.json = json;
    }

    /** The identity of its node. */
    public PeerId identity() {
      return PeerId.parse(json.getString("identity"));
    }

    /** Whether it delivers the group's messages. */
    public boolean isActive() {
      return json.getBoolean("active");
    }

    /** Whether it answers, and takes the group's changes. */
    public boolean isReplicating() {
      return json.getBoolean("replicating");
    }

    /** Why it does not replicate; empty if it does, or has only just been asked. */
    public String problem() {
      return json.getString("problem");
    }

    @Override
    public String toString() {
      return json.encode();
    }
  }

  /** One instance. A node may run several. */
  public static final class Member {
    private final JsonObject json;

    private Member(JsonObject json) {
      this.json = json;
    }

    /** The identity of its node. */
    public PeerId identity() {
      return PeerId.parse(json.getString("identity"));
    }

    /** Its node's member name; empty in an open network. */
    public String name() {
      return json.getString("name");
    }

    /** Its calls without a result. */
    public int inFlight() {
      return json.getInteger("inFlight");
    }

    /** The messages that it has handled since it last joined. */
    public long handled() {
      return json.getLong("handled");
    }

    @Override
    public String toString() {
      return json.encode();
    }
  }
}
