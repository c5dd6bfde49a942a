package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import io.silkkv.ops.base.ByteText;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record as a JSON object in UTF-8. Other members are errors, so that a misspelt one is not lost,
 * unless the user has chosen members. The version that {@code kv scan --json} adds is passed over.
 *
 * <pre>
 * record = "{" key "," value ["," expiry] "}"             ; in any order
 * key    = "key": (string / number) / "key_base64": string
 * value  = "value": (string / other) / "value_base64": string
 * expiry = "expires_at": string                            ; ISO 8601; the end of its TTL
 *        / "ttl_millis": number                            ; counts from the load
 * other  = object / array / number / true / false         ; stored as JSON without white space
 * </pre>
 *
 * Members are read one by one and a fault is told at the end, so that the reader always gets past
 * the object. Not thread-safe.
 */
final class JsonRecord {
  private static final int SHOWN_CHARS = 64;

  private final Dialect.Columns chosen;
  private byte @Nullable [] key;
  private byte @Nullable [] value;
  private @Nullable Expiry expiry;
  private @Nullable UnreadableLineException fault;

  JsonRecord(Dialect.Columns chosen) {
    this.chosen = chosen;
  }

  /** Reads JSON lines. An object shows its own end, so a whole one needs no line end. */
  static LineRecords.Parser lines(Dialect dialect) {
    Truncation truncation = new Truncation(dialect, /* likeScan= */ false);
    return (line, ended) -> {
      truncation.check(line.length, 0, !ended && breaksOff(line));
      return new JsonRecord(dialect.columns()).readLine(line);
    };
  }

  private static boolean breaksOff(byte[] line) {
    try (JsonReader json = new JsonReader(new StringReader(ByteText.decode(line)))) {
      json.skipValue();
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  /** What a line of exactly one object says. */
  private KeyValue readLine(byte[] line) throws UnreadableLineException {
    String text = ByteText.decode(line).strip();
    if (!text.startsWith("{") && !text.startsWith("[")) {
      throw new UnreadableLineException("not one JSON object (--skip-lines passes over a title)");
    }
    if (text.endsWith(",")) {
      throw new UnreadableLineException(
          "a comma ends the line; JSON lines have none, and an array needs [ ] around it");
    }
    try (JsonReader json = new JsonReader(new StringReader(text))) {
      json.setStrictness(Strictness.STRICT);
      KeyValue record = read(json);
      if (json.peek() != JsonToken.END_DOCUMENT) {
        throw new UnreadableLineException("not one JSON object: more follows it");
      }
      return record;
    } catch (IOException e) {
      throw new UnreadableLineException("not one JSON object: " + JsonPlace.describe(e));
    }
  }

  /** What the next value of a reader says. */
  KeyValue read(JsonReader json) throws IOException, UnreadableLineException {
    begin(json);
    return readRest(json);
  }

  /** Enters an object, or reads past what is there instead. */
  static void begin(JsonReader json) throws IOException, UnreadableLineException {
    if (json.peek() != JsonToken.BEGIN_OBJECT) {
      json.skipValue();
      throw new UnreadableLineException("not one JSON object with \"key\" and \"value\"");
    }
    json.beginObject();
  }

  /**
   * What an element of etcd's "kvs" says: both parts are base64, an empty value is left out.
   *
   * @param leaseTtl for a key with a lease, whose time no dump holds; null when nobody has said
   */
  static KeyValue readEtcd(JsonReader json, @Nullable Duration leaseTtl)
      throws IOException, UnreadableLineException {
    begin(json);
    JsonRecord record = new JsonRecord(Dialect.Columns.UNCHOSEN);
    while (json.hasNext()) {
      String name = text(json);
      if (name.equals("key") || name.equals("value")) {
        record.readMember(name + "_base64", json);
      } else if (!name.equals("lease")) {
        json.skipValue();
      } else if (!compact(json).matches("\"?0\"?|null")) {
        if (leaseTtl == null) {
          throw new AmbiguousInputException(
              "a key has a lease, whose time the dump does not hold; give such keys a TTL, as with"
                  + " --lease-ttl 60s, or leave them out with --lease-ttl 0");
        }
        record.expiry = new Expiry.After(leaseTtl);
      }
    }
    record.value = Objects.requireNonNullElse(record.value, new byte[0]);
    return record.readRest(json);
  }

  /** Reads the remaining members and leaves the object. */
  KeyValue readRest(JsonReader json) throws IOException, UnreadableLineException {
    while (json.hasNext()) {
      readMember(text(json), json);
    }
    json.endObject();
    if (fault != null) {
      throw fault;
    }
    if (key == null || key.length == 0) {
      throw new UnreadableLineException("the key" + member(chosen.key()) + " is missing or empty");
    }
    if (value == null) {
      throw new UnreadableLineException("the value" + member(chosen.value()) + " is missing");
    }
    return new KeyValue(key, value, expiry);
  }

  /** Reads the value of the member whose name was just read. */
  void readMember(String member, JsonReader json) throws IOException {
    String name = role(member);
    if (fault != null || name == null) {
      json.skipValue();
      return;
    }
    JsonToken type = json.peek();
    String text = type == JsonToken.STRING ? text(json) : compact(json);
    try {
      if (Expiry.FIELDS.contains(name)) {
        if (type != JsonToken.NULL) {
          // In a number of JSON, a point never separates thousands.
          readExpiry(name, type == JsonToken.NUMBER ? text.replaceFirst("\\.0+$", "") : text);
        }
        return;
      }
      byte[] bytes = bytes(name, type, text);
      boolean isKey = name.startsWith("key");
      if ((isKey ? key : value) != null) {
        throw new UnreadableLineException("the " + (isKey ? "key" : "value") + " is given twice");
      }
      if (isKey) {
        key = bytes;
      } else {
        value = bytes;
      }
    } catch (UnreadableLineException e) {
      fault = e;
    }
  }

  /** The usual name of what a member stands for; null when it is passed over. */
  private @Nullable String role(String member) {
    if (member.equals(chosen.key())) {
      return "key";
    }
    if (member.equals(chosen.value())) {
      return "value";
    }
    return switch (member) {
      case "key", "key_base64" -> chosen.key() == null ? member : null;
      case "value", "value_base64" -> chosen.value() == null ? member : null;
      case "version" -> null;
      default -> chosen.equals(Dialect.Columns.UNCHOSEN) ? member : null;
    };
  }

  private void readExpiry(String name, String text) throws UnreadableLineException {
    if (expiry != null) {
      throw new UnreadableLineException("the TTL is given twice");
    }
    try {
      expiry = Expiry.parse(name, text);
    } catch (IllegalArgumentException e) {
      throw new UnreadableLineException(String.valueOf(e.getMessage()));
    }
  }

  private static String member(@Nullable String name) {
    return name == null ? "" : " (\"" + name + "\")";
  }

  private static byte[] bytes(String name, JsonToken type, String text)
      throws UnreadableLineException {
    boolean fits =
        switch (name) {
          case "key" -> type == JsonToken.STRING || type == JsonToken.NUMBER;
          case "value" -> type != JsonToken.NULL;
          case "key_base64", "value_base64" -> type == JsonToken.STRING;
          default ->
              throw new UnreadableLineException(
                  "unknown member \""
                      + name.substring(0, Math.min(name.length(), SHOWN_CHARS))
                      + "\": known are key, value, key_base64, value_base64, ttl_millis and expires_at"
                      + " (--key-column and --value-column choose two and ignore the rest;"
                      + " jq -c 'to_entries[]' converts a map of keys to values)");
        };
    if (!fits) {
      throw new UnreadableLineException(
          "\"" + name + "\" is " + (type == JsonToken.NULL ? "null, " : "") + "not a string");
    }
    return name.endsWith("_base64") ? base64(text, name) : utf8(text, name);
  }

  /** Readers turn bytes that are not UTF-8 into lone surrogates too. */
  private static byte[] utf8(String text, String name) throws UnreadableLineException {
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw new UnreadableLineException(
          "\""
              + name
              + "\" holds a lone surrogate or is not UTF-8; name the file's --encoding, or use "
              + name
              + "_base64");
    }
    return text.getBytes(UTF_8);
  }

  private static byte[] base64(String text, String name) throws UnreadableLineException {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new UnreadableLineException("\"" + name + "\" is not base64: " + e.getMessage());
    }
  }

  /** Token by token: a tree would drop repeated members and take many times the memory. */
  private static String compact(JsonReader json) throws IOException {
    StringWriter text = new StringWriter();
    JsonWriter out = new JsonWriter(text);
    int depth = 0;
    do {
      switch (json.peek()) {
        case BEGIN_OBJECT -> {
          json.beginObject();
          out.beginObject();
          depth++;
        }
        case END_OBJECT -> {
          json.endObject();
          out.endObject();
          depth--;
        }
        case BEGIN_ARRAY -> {
          json.beginArray();
          out.beginArray();
          depth++;
        }
        case END_ARRAY -> {
          json.endArray();
          out.endArray();
          depth--;
        }
        case NULL -> {
          json.nextNull();
          out.nullValue();
        }
        case NAME -> out.name(text(json));
        case STRING -> out.value(text(json));
        case NUMBER -> out.jsonValue(json.nextString());
        case BOOLEAN -> out.value(json.nextBoolean());
        case END_DOCUMENT -> throw new EOFException();
      }
    } while (depth > 0);
    return text.toString();
  }

  /**
   * The next name or string. A strict reader would give up the whole file at a lone surrogate,
   * which is the fault of one record.
   */
  static String text(JsonReader json) throws IOException {
    boolean isName = json.peek() == JsonToken.NAME;
    json.setStrictness(Strictness.LEGACY_STRICT);
    String text = isName ? json.nextName() : json.nextString();
    json.setStrictness(Strictness.STRICT);
    return text;
  }
}
