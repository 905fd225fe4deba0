package io.fencewire.app.admin;

import io.fencewire.common.QuantityParser;
import io.fencewire.common.Sha256;
import io.fencewire.policy.MemberPatterns;
import io.fencewire.policy.TopicPatterns;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A token with limited rights, without its secret.
 *
 * @param hash the SHA-256 hash of the secret, in hexadecimal
 * @param expiresAt null if it never expires
 * @param presence whether it sees the presence of all nodes
 * @param presenceOf the members whose nodes it sees otherwise
 * @param devices the members that it sees in the device list
 */
record ScopedToken(
    String name,
    String hash,
    @Nullable Instant expiresAt,
    TopicPatterns publish,
    TopicPatterns read,
    TopicPatterns request,
    TopicPatterns handle,
    List<String> readers,
    List<String> groups,
    boolean presence,
    MemberPatterns presenceOf,
    MemberPatterns devices) {
  /** The field that says whether all admin ports of the node accept a token. */
  static final String ALL_PORTS = "allPorts";

  /** The limit of a port's own tokens, and that of the shared ones. */
  static final int TOKENS_MAX = 1_024;

  /** The limit of each list of patterns or names. */
  private static final int LIST_MAX = 64;

  private static final int NAME_BYTES_MAX = 255;
  private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);
  private static final List<String> FIELDS = List.of(
      "name",
      "publish",
      "read",
      "request",
      "handle",
      "readers",
      "groups",
      "presence",
      "presenceOf",
      "devices",
      "expires",
      ALL_PORTS);

  /** A secret has 256 random bits, so a hash without salt or stretching protects it. */
  static String hashOf(String secret) {
    return HexFormat.of().formatHex(Sha256.of(secret.getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * The token that an administrator has requested.
   *
   * @throws IllegalArgumentException if a field is wrong, or the token would be of no use
   */
  static ScopedToken create(JsonObject json, String secret, Instant now) {
    for (String field : json.fieldNames()) {
      if (!FIELDS.contains(field)) {
        throw new IllegalArgumentException(
            "a token has no field '" + field + "'; known are " + FIELDS);
      }
    }
    Object expires = json.getValue("expires");
    ScopedToken token = parse(
        json,
        hashOf(secret),
        expires == null
            ? null
            : now.plus(lifetime(expires.toString())).truncatedTo(ChronoUnit.SECONDS));
    if (token.read.patterns().isEmpty() && !(token.readers.isEmpty() && token.groups.isEmpty())) {
      throw new IllegalArgumentException(
          "a reader or a group also needs the right to read its topic; add read (--read)");
    }
    if (token.presence && token.hasLimitedPresence()) {
      throw new IllegalArgumentException(
          "presence (--presence) shows all nodes; leave it out if you give presenceOf (--presence-of)");
    }
    if (!token.presence
        && !token.hasLimitedPresence()
        && !token.seesDevices()
        && Stream.of(token.publish, token.read, token.request, token.handle)
            .allMatch(right -> right.patterns().isEmpty())) {
      throw new IllegalArgumentException(
          "a token needs at least one of the rights publish, read, request, handle, presence and devices");
    }
    return token;
  }

  /** Reads what {@link #toStoredJson} has written. */
  static ScopedToken fromStoredJson(JsonObject json) {
    return parse(json, json.getString("hash"), json.getInstant("expiresAt"));
  }

  private static ScopedToken parse(JsonObject json, String hash, @Nullable Instant expiresAt) {
    if (!(json.getValue("name") instanceof String name)
        || !name.matches("[\\p{L}\\p{N}._-]{1,60}")) {
      throw new IllegalArgumentException(
          "a token's name has 1 to 60 letters, digits, dots, dashes or underscores");
    }
    if (!(json.getValue("presence", false) instanceof Boolean presence)) {
      throw new IllegalArgumentException("presence must be true or false");
    }
    return new ScopedToken(
        name,
        hash,
        expiresAt,
        new TopicPatterns(texts(json, "publish")),
        new TopicPatterns(texts(json, "read")),
        new TopicPatterns(texts(json, "request")),
        new TopicPatterns(texts(json, "handle")),
        names(json, "readers"),
        names(json, "groups"),
        presence,
        new MemberPatterns(texts(json, "presenceOf")),
        new MemberPatterns(texts(json, "devices")));
  }

  private static Duration lifetime(String text) {
    String expected =
        "expires must be a duration from 1s to 100 years, such as 30d, not '" + text + "'";
    Duration lifetime;
    try {
      lifetime = QuantityParser.duration(text.matches("[0-9]+") ? text + "s" : text);
    } catch (IllegalArgumentException | ArithmeticException wrong) {
      throw new IllegalArgumentException(expected + "; " + wrong.getMessage(), wrong);
    }
    QuantityParser.durationWarning(text).ifPresent(why -> {
      throw new IllegalArgumentException("expires: " + why);
    });
    if (lifetime.toSeconds() < 1 || lifetime.compareTo(LIFETIME_MAX) > 0) {
      throw new IllegalArgumentException(expected);
    }
    return lifetime;
  }

  private static List<String> names(JsonObject json, String field) {
    List<String> names = texts(json, field);
    for (String name : names) {
      if (name.isEmpty()
          || name.contains("*")
          || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
        throw new IllegalArgumentException(field + " takes names of 1 to " + NAME_BYTES_MAX
            + " bytes without a wildcard, not '" + name + "'");
      }
    }
    return names;
  }

  private static List<String> texts(JsonObject json, String field) {
    Object value = json.getValue(field, new JsonArray());
    JsonArray list = value instanceof JsonArray array ? array : new JsonArray().add(value);
    if (list.size() > LIST_MAX || !list.stream().allMatch(String.class::isInstance)) {
      throw new IllegalArgumentException(
          field + " must be a list of at most " + LIST_MAX + " strings");
    }
    return list.stream().map(String.class::cast).distinct().toList();
  }

  /** Throws an {@link HttpProblem} if one of these tokens has its name. */
  void checkNameIsFree(Stream<ScopedToken> others) {
    if (others.anyMatch(other -> other.name.equals(name))) {
      throw HttpProblem.of(
          409, "there is a token '" + name + "' already; revoke it, or choose another name");
    }
  }

  /** The same, and also if there are too many. */
  void checkFitsBeside(List<ScopedToken> others) {
    checkNameIsFree(others.stream());
    if (others.size() >= TOKENS_MAX) {
      throw HttpProblem.of(
          409, "there are " + TOKENS_MAX + " tokens, which is the limit; revoke one");
    }
  }

  boolean hasLimitedPresence() {
    return !presenceOf.patterns().isEmpty();
  }

  boolean seesDevices() {
    return !devices.patterns().isEmpty();
  }

  boolean isExpired(Instant now) {
    return expiresAt != null && !now.isBefore(expiresAt);
  }

  /** The form that an administrator sees. */
  JsonObject toJson(Instant now) {
    return fields().put("isExpired", isExpired(now));
  }

  JsonObject toStoredJson() {
    return fields().put("hash", hash);
  }

  private JsonObject fields() {
    return new JsonObject()
        .put("name", name)
        .put("publish", new JsonArray(publish.patterns()))
        .put("read", new JsonArray(read.patterns()))
        .put("request", new JsonArray(request.patterns()))
        .put("handle", new JsonArray(handle.patterns()))
        .put("readers", new JsonArray(readers))
        .put("groups", new JsonArray(groups))
        .put("presence", presence)
        .put("presenceOf", new JsonArray(presenceOf.patterns()))
        .put("devices", new JsonArray(devices.patterns()))
        .put("expiresAt", expiresAt == null ? null : expiresAt.toString());
  }
}
