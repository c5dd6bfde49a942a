package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.silkkv.ops.base.ByteText;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records in JSON whose line ends mean nothing. It holds one record at a time. Not thread-safe.
 *
 * <pre>
 * file  = *(array / dump / record)                   ; record: see {@link JsonRecord}
 * array = "[" [record *("," record)] "]"
 * dump  = {"header": ..., "kvs": [...], ...}         ; of etcdctl get -w json
 * </pre>
 */
final class JsonDocument implements RecordSource {
  private static final Set<String> DUMP_MEMBERS = Set.of("header", "kvs", "count", "more");
  private static final Pattern BEGINNING =
      Pattern.compile(
          "\\s*(\\[|\\{\\s*[\r\n]|\\{\\s*\"(" + String.join("|", DUMP_MEMBERS) + ")\")");

  private enum Inside {
    FILE,
    ARRAY,
    DUMP,
    KVS
  }

  private final MeteredStream meter;
  private final JsonReader json;
  private final Dialect.Meaning meaning;
  private final Dialect.Columns members;
  private final long linesBefore;
  private Inside inside = Inside.FILE;
  private JsonPlace start = new JsonPlace(1, 1);

  /** Of the dump that is being read: its keys so far, and whether one had a value. */
  private long dumpKeys;

  private boolean dumpHasValues;

  /** How many keys etcd had, by that dump. */
  private double dumpCount;

  JsonDocument(InputStream text, Dialect dialect) {
    meaning = dialect.meaning();
    members = dialect.columns();
    linesBefore = dialect.skipLines();
    meter = new MeteredStream(text);
    // A lone surrogate fails the record that holds it; an exception would fail a whole buffer.
    CharsetDecoder utf8 =
        UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(String.valueOf(ByteText.carry(0xFF)));
    json = new JsonReader(new InputStreamReader(meter, utf8));
  }

  /** Whether a file that begins so is a document, and not one record per line. */
  static boolean beginsWith(String head) {
    return BEGINNING.matcher(head).lookingAt();
  }

  @Override
  public @Nullable KeyValue next() throws IOException, UnreadableLineException {
    try {
      KeyValue record = null;
      while (record == null && peek() != JsonToken.END_DOCUMENT) {
        start = JsonPlace.in(json.toString());
        record = step();
      }
      return record;
    } catch (UnreadableLineException e) {
      // A whole document may be one line.
      throw new UnreadableLineException(
          "column " + Math.max(1, start.column() - 1) + ": " + e.getMessage());
    } catch (MalformedJsonException | EOFException e) {
      start = JsonPlace.in(json.toString());
      throw new IOException("line " + line() + " is not JSON: " + JsonPlace.describe(e), e);
    } catch (MeteredStream.LimitException e) {
      throw new IOException(
          "line "
              + line()
              + " begins a record of more than "
              + LoadReader.LINE_BYTES_MAX
              + " bytes; split it over several keys",
          e);
    }
  }

  @Override
  public long line() {
    return linesBefore + start.line();
  }

  /** Only a lenient reader goes on to a second value at the top. */
  private JsonToken peek() throws IOException {
    meter.allow(LoadReader.LINE_BYTES_MAX);
    json.setStrictness(inside == Inside.FILE ? Strictness.LENIENT : Strictness.STRICT);
    JsonToken next = json.peek();
    json.setStrictness(Strictness.STRICT);
    return next;
  }

  /** Reads a record, or something around records (null). */
  private @Nullable KeyValue step() throws IOException, UnreadableLineException {
    if (!json.hasNext()) {
      leave();
      return null;
    }
    return switch (inside) {
      case FILE -> topValue();
      case ARRAY -> new JsonRecord(members).read(json);
      case KVS -> {
        dumpKeys++;
        KeyValue record = JsonRecord.readEtcd(json, meaning.leaseTtl());
        dumpHasValues |= record.value().length > 0;
        yield record;
      }
      case DUMP -> {
        dumpMember(JsonRecord.text(json));
        yield null;
      }
    };
  }

  private void leave() throws IOException {
    if (inside == Inside.DUMP) {
      json.endObject();
      checkComplete(dumpKeys >= dumpCount);
      if (dumpKeys > 1 && !dumpHasValues && !meaning.verbatim()) {
        throw new AmbiguousInputException(
            "no key of this dump has a value; dump them without --keys-only, or store empty values"
                + " with --verbatim");
      }
    } else {
      json.endArray();
    }
    inside = inside == Inside.KVS ? Inside.DUMP : Inside.FILE;
  }

  private @Nullable KeyValue topValue() throws IOException, UnreadableLineException {
    if (json.peek() == JsonToken.BEGIN_ARRAY) {
      json.beginArray();
      inside = Inside.ARRAY;
      return null;
    }
    JsonRecord.begin(json);
    JsonRecord record = new JsonRecord(members);
    if (json.hasNext()) {
      String name = JsonRecord.text(json);
      if (DUMP_MEMBERS.contains(name) && members.equals(Dialect.Columns.UNCHOSEN)) {
        inside = Inside.DUMP;
        dumpKeys = 0;
        dumpCount = 0;
        dumpHasValues = false;
        dumpMember(name);
        return null;
      }
      record.readMember(name, json);
    }
    return record.readRest(json);
  }

  private void dumpMember(String name) throws IOException, UnreadableLineException {
    if (name.equals("kvs") && json.peek() == JsonToken.BEGIN_ARRAY) {
      json.beginArray();
      inside = Inside.KVS;
    } else if (name.equals("more") && json.peek() == JsonToken.BOOLEAN) {
      checkComplete(!json.nextBoolean());
    } else if (name.equals("count") && json.peek() == JsonToken.NUMBER) {
      dumpCount = json.nextDouble();
    } else {
      json.skipValue();
      if (!name.equals("header") && !name.equals("count")) {
        throw new UnreadableLineException("neither a record nor part of a dump of etcd");
      }
    }
  }

  private void checkComplete(boolean whole) throws AmbiguousInputException {
    if (!whole && !meaning.verbatim()) {
      throw new AmbiguousInputException(
          "etcd had more keys than this dump holds; dump them without --limit, or load this part"
              + " with --verbatim");
    }
  }
}
