package io.fencewire.app.launcher;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.common.TextFileDecoder;
import io.fencewire.options.PathParser;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses an option that is a JSON file or object. The Vert.x launcher only warns of errors. */
public final class JsonArgument {
  private static final Logger LOG = LoggerFactory.getLogger(JsonArgument.class);
  private static final String RIGHT = "give a JSON file or a JSON object such as {\"a\": 1}";
  private static final String MARK = "\ufeff";
  private static final int BYTES_MAX = 16 << 20;
  private static final JsonFactory EACH_KEY_ONCE = JsonFactory.builder()
      .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
      .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
      .build();
  private static final JsonFactory STRICT =
      JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();
  private static final JsonFactory TRAILING_COMMAS = JsonFactory.builder()
      .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
      .build();
  private static final Pattern PLACE = Pattern.compile("line: (\\d+), column: (\\d+)");

  /** A string that is an invitation. JSON forbids the line breaks that a mail may have added. */
  private static final Pattern INVITATION = Pattern.compile("\"\\s*+fwinv[12][\\w\\s-]++\"");

  private JsonArgument() {}

  /**
   * Reads it.
   *
   * @param option the option's name, for errors
   * @throws LaunchException if there is no such file, or what is there is no JSON object
   */
  public static JsonObject read(String option, String text) {
    String typed = text.startsWith(MARK) ? text.substring(MARK.length()) : text;
    String content = typed.stripLeading().startsWith("{") ? typed : content(option, text);
    if (content.isBlank()) {
      throw new LaunchException(option, text, "it is empty; " + RIGHT);
    }
    try {
      String unwrapped = unwrapInvitation(content);
      if (Json.decodeValue(unwrapped) instanceof JsonObject object) {
        warnOfKeysThatStandTwice(option, unwrapped);
        return object;
      }
    } catch (DecodeException e) {
      throw new LaunchException(
          option,
          text,
          "this is not valid JSON" + place(e, unwrapInvitation(content)) + "; " + RIGHT);
    }
    throw new LaunchException(option, text, "this is not a JSON object; " + RIGHT);
  }

  /** Moves the line breaks behind the string, so that errors name the right line. */
  private static String unwrapInvitation(String content) {
    return INVITATION
        .matcher(content)
        .replaceAll(
            found -> found.group().replaceAll("\\s", "") + found.group().replaceAll("\\S", ""));
  }

  /** The last one counts, and all that was said before it is lost. */
  private static void warnOfKeysThatStandTwice(String option, String content) {
    try (JsonParser parser = EACH_KEY_ONCE.createParser(content)) {
      while (parser.nextToken() != null) {
        // the parser itself finds a key that is there twice
      }
    } catch (JsonParseException twice) {
      LOG.warn(
          "{}: {} in line {}: the last one is used, and the others are ignored",
          option,
          twice.getOriginalMessage(),
          twice.getLocation().getLineNr());
    } catch (IOException e) {
      throw new UncheckedIOException(e); // a text in memory can be read
    }
  }

  /** Of a file, or of a pipe such as that of {@code -conf <(envsubst <node.json)}. */
  private static String content(String option, String text) {
    try {
      Path file = PathParser.local().parse(text);
      if (Files.isDirectory(file)) {
        throw new LaunchException(option, text, "there is no such file, but a directory; " + RIGHT);
      }
      try (InputStream in = Files.newInputStream(file)) {
        return TextFileDecoder.of(in.readNBytes(BYTES_MAX));
      }
    } catch (InvalidPathException e) {
      throw new LaunchException(option, text, RIGHT);
    } catch (NoSuchFileException e) {
      throw new LaunchException(option, text, "there is no such file; " + RIGHT);
    } catch (IOException e) {
      throw new LaunchException(option, text, "it can't be read (" + e + ")");
    } catch (LaunchException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw new LaunchException(option, text, String.valueOf(e.getMessage()));
    }
  }

  private static String place(DecodeException problem, String content) {
    Matcher matcher = PLACE.matcher(String.valueOf(problem.getMessage()));
    if (!matcher.find()) {
      return "";
    }
    int line = Integer.parseInt(matcher.group(1));
    int column = Integer.parseInt(matcher.group(2));
    String there = content.lines().skip(line - 1L).findFirst().orElse("");
    String letter = there
        .substring(Math.min(there.length(), column - 1))
        .codePoints()
        .limit(1)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
    String cause = stopsAtTrailingComma(content)
        ? "; remove the comma after the last entry"
        : InvisibleCharacters.hint(letter);
    return " (line " + line + ", column " + column + cause + ")";
  }

  /** A trailing comma is the first error if a parser that accepts those gets further. */
  private static boolean stopsAtTrailingComma(String content) {
    return validTokens(TRAILING_COMMAS, content) > validTokens(STRICT, content);
  }

  private static int validTokens(JsonFactory factory, String content) {
    int count = 0;
    try (JsonParser parser = factory.createParser(content)) {
      while (parser.nextToken() != null) {
        count++;
      }
      return count;
    } catch (IOException firstError) {
      return count;
    }
  }
}
