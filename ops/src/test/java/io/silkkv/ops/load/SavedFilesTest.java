package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.ByteText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.io.input.CircularInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as editors, spreadsheets and other stores save them, read without any option. */
class SavedFilesTest {
  private static final String FIRST = "{\"key\":\"p/1\",\"value\":\"grün 🌲\"}";
  private static final String SECOND = "{\"key\":\"p/2\",\"value\":\"\"}";
  private static final List<String> SAME_RECORDS =
      List.of(
          "p/1\tgrün 🌲\np/2\t\n",
          "p/1\tgrün 🌲\t\t\np/2\t\t\t",
          "\np/1\tgrün 🌲\n  \n\t\t\np/2\t\n\u001a",
          "p/1,grün 🌲\np/2,\n",
          "\"p/1\";\"grün 🌲\";;\n;;;\n\np/2;;;\n\u001a",
          "sep=|\np/1|grün 🌲\np/2|\n",
          "Value,note, KEY\ngrün 🌲,\"a;\nb\",p/1\n,,p/2",
          FIRST + "\n\n\uFEFF" + SECOND + "\n",
          "[" + FIRST + "," + SECOND + "]",
          "[\n\t" + FIRST + "\n]\n[]\n[" + SECOND + "]\n",
          (FIRST + SECOND).replace("{", "{\n"),
          "{\"header\":{\"revision\":3},\"kvs\":[{\"key\":\"cC8x\",\"version\":1,"
              + "\"value\":\"Z3LDvG4g8J+Msg==\"},{\"key\":\"cC8y\"}],\"count\":2}\n");

  private final List<String> notes = new ArrayList<>();

  private List<String> read(InputStream in) throws IOException {
    List<String> records = new ArrayList<>();
    try (LoadReader reader = new LoadReader(in, Dialect.of(LoadFormat.AUTO, false), notes::add)) {
      for (LoadLine line = reader.next(); line != null; line = reader.next()) {
        records.add(
            line instanceof LoadLine.Entry entry
                ? ByteText.printable(entry.key()) + "=" + ByteText.printable(entry.value())
                : line.number() + "!" + ((LoadLine.Unreadable) line).reason());
      }
    }
    return records;
  }

  private List<String> read(String bytes) throws IOException {
    return read(new ByteArrayInputStream(bytes.getBytes(ISO_8859_1)));
  }

  /** A pipe at its worst: a byte at a time, and no answer to what is available. */
  private static InputStream pipe(byte[] bytes) {
    return new FilterInputStream(new ByteArrayInputStream(bytes)) {
      @Override
      public int read(byte[] into, int from, int length) throws IOException {
        return in.read(into, from, Math.min(1, length));
      }

      @Override
      public int available() throws IOException {
        throw new IOException("Illegal seek");
      }
    };
  }

  private static byte[] gzipInTwoMembers(byte[] bytes) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    for (int[] part : new int[][] {{0, 3}, {3, bytes.length - 3}}) {
      try (OutputStream out = new GZIPOutputStream(packed)) {
        out.write(bytes, part[0], part[1]);
      }
    }
    return packed.toByteArray();
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-8,false",
    "UTF-8,true",
    "UTF-16LE,true",
    "UTF-16BE,true",
    "UTF-32LE,true",
    "UTF-32BE,true"
  })
  void everyFormatIsReadWithAnyEncodingLineEndAndPacking(Charset charset, boolean marked)
      throws IOException {
    for (String text : SAME_RECORDS) {
      for (String end : List.of("\n", "\r\n", "\r", "\r\r\n")) {
        byte[] saved = ((marked ? "\uFEFF" : "") + text.replace("\n", end)).getBytes(charset);
        for (byte[] bytes : List.of(saved, gzipInTwoMembers(saved))) {
          assertThat(read(pipe(bytes)))
              .as(ByteText.printable(saved))
              .containsExactly("p/1=grün 🌲", "p/2=");
        }
      }
    }
    assertThat(notes).isEmpty();
  }

  @Test
  void aByteOrderMarkOnALaterLineIsDataUnlessTheFileBeganWithOne() throws IOException {
    String text = "a\t1\n\357\273\277a\t2\n";
    assertThat(read(text))
        .containsExactly("a=1", ByteText.printable("\uFEFFa".getBytes(UTF_8)) + "=2");
    assertThat(read("\357\273\277" + text)).containsExactly("a=1", "a=2");
  }

  @Test
  void aKeyThatLooksLikeUtf16OnceEscapedIsReadBack() throws IOException {
    byte[] key = {0, 'A', 0, '\t'};
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    TsvText.writeRecord(file, key, "\0,x".getBytes(UTF_8), false);
    assertThat(read(file.toString(ISO_8859_1)))
        .containsExactly(ByteText.printable(key) + "=\\x00,x");
  }

  @Test
  void aBinaryFileOfAnUnknownKindIsRefused() {
    assertThatThrownBy(() -> read("x\0y\t3\nz")).hasMessageContaining("NUL bytes");
  }

  @Test
  void aTarArchiveIsRefused() {
    assertThatThrownBy(() -> read("a.tsv" + "\0".repeat(252) + "ustar\0a\t1\n"))
        .hasMessageContaining("unpack it");
  }

  @Test
  void surrogatePairsSurviveTheEndsOfBuffers() throws IOException {
    String value = "x🌲".repeat(50_000);
    assertThat(
            read(
                new ByteArrayInputStream(("k\t" + value + "\n").getBytes(StandardCharsets.UTF_16))))
        .containsExactly("k=" + value);
  }

  @Test
  void whatAScanWritesIsReadBackWhateverItLooksLike() throws IOException {
    List<String> pieces =
        List.of(
            "\357\273\277",
            "\377\376",
            "\376\377",
            "\37\213\10",
            "PK\3\4",
            "a\0b\0",
            "\0a\0b",
            "\0",
            "\"",
            ",",
            ";",
            "{",
            "[",
            " ",
            "\t",
            "\r",
            "\n",
            "\\",
            "\32",
            "#",
            "\374",
            "key",
            "value",
            "price",
            "Title",
            "REDIS0010\372",
            "<?xml ",
            "k");
    Random random = new Random(1);
    for (int round = 0; round < 10_000; round++) {
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      List<String> written = new ArrayList<>();
      Comparator<byte[]> order = Arrays::compareUnsigned;
      Set<byte[]> keys = new TreeSet<>(random.nextBoolean() ? order : order.reversed());
      for (int left = random.nextInt(3); left >= 0; left--) {
        keys.add(join(pieces, 1 + random.nextInt(3), random));
      }
      for (byte[] key : keys) {
        byte[] value = join(pieces, random.nextInt(3), random);
        TsvText.writeRecord(file, key, value, written.isEmpty() && keys.size() > 1);
        written.add(ByteText.printable(key) + "=" + ByteText.printable(value));
      }
      assertThat(read(file.toString(ISO_8859_1))).isEqualTo(written);
    }
  }

  private static byte[] join(List<String> pieces, int count, Random random) {
    return String.join("", random.ints(count, 0, pieces.size()).mapToObj(pieces::get).toList())
        .getBytes(ISO_8859_1);
  }

  @Test
  void quotedFieldsHoldQuotesDelimitersAndLineEnds() throws IOException {
    assertThat(read("a/1,\"x \"\"y\"\",\nz\r\n\\n\"\r\nb\r\nc,1,2\r\n,3\r\n"))
        .containsExactly(
            "a/1=x \"y\",\nz\\x0d\n\\n",
            "4!column 2 is missing",
            "5!3 columns instead of 2; put quotes around a field that holds the delimiter",
            "6!the key is empty");
  }

  @Test
  void beyondTheKeysThatAreRememberedTheCountIsALowerBound() {
    RepeatedKeys keys = new RepeatedKeys(1_024);
    IntStream.range(0, 5_000).forEach(i -> keys.add(("k" + i).getBytes(UTF_8), i + 1));
    assertThat(keys.note()).isEmpty();

    IntStream.of(4_999, 0, 767, 768).forEach(i -> keys.add(("k" + i).getBytes(UTF_8), 9));
    assertThat(keys.note().orElseThrow()).startsWith("at least 3 records repeat");
  }

  @Test
  void jsonValuesAreStoredAsTheirText() throws IOException {
    assertThat(read("{\"key\":7,\"value\":{\"a\": [1.50, 1e400, null, true], \"b\":\"<\\n\"}}"))
        .containsExactly("7={\"a\":[1.50,1e400,null,true],\"b\":\"<\\n\"}");
  }

  @Test
  void aBadElementOfAnArrayLeavesTheOthersReadable() throws IOException {
    assertThat(read("[\n3,\n{\"key\":\"\374\",\"value\":[]},\n{\"key\":\"a\",\"value\":1}]"))
        .extracting(record -> record.substring(0, 2))
        .containsExactly("2!", "3!", "a=");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'7\ta\n8\tb\n7\tc'|7=a|1 record repeats an earlier key, first '7' on line 3",
        "'7,a\n7,b\n7,c'|7=a|2 records repeat",
        "[{\"key\":7,\"value\":1},{\"key\":7,\"value\":2}]|7=1|1 record repeats",
        "'a,\"1\r\n2\"\r\n'|'a=1\n2'|--keep-cr"
      })
  void repeatedKeysAndConvertedLineEndsAreLoadedWithOneNote(String text, String record, String note)
      throws IOException {
    assertThat(read(text)).first().isEqualTo(record);
    assertThat(notes).singleElement().asString().contains(note);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key_base64\":\"/A==\",\"value\":1}",
        "{\"kvs\":[{\"key\":\"/A==\",\"value\":\"MQ==\"}]}",
        "\\xfc\t1"
      })
  void aKeyWhoseBytesAreSpelledOutNeedsNoEncoding(String text) throws IOException {
    assertThat(read(text)).containsExactly("\\xfc=1");
    assertThat(notes).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a,b,c|--key-column",
        "'key\tvalue\nz\t1'|--header, or store it with --no-header",
        "'sku\tprice\nsku/1\t10\n'|line 1: the first row (sku, price) may name",
        "'nr\tort\n1\tUlm\n2\tBonn\n'|--no-header",
        "'sku,Price (EUR)\nsku/1,10'|--no-header",
        "'Report 2024\t\na\t1'|--skip-lines 1, or store it with --no-header",
        "'Report\t\n\t\na\t1'|--skip-lines 2",
        "'Values\t\na\t1\n'|--skip-lines 1",
        "' id \t name \nx\t1\n'|--header",
        "'Report;;\na;1'|--skip-lines 1",
        "'a/1\t\"b\"\r\n'|--format csv",
        "'a/1\t\"b \"\"c\"\"\"\n'|--format csv",
        "'a/1\t\"b\nc\"\n'|--format csv",
        "'\"a\"\t1\n'|--format csv",
        "'a\t1\nb\374\t2\n'|line 2: its bytes are not UTF-8",
        "'a/1,K\366ln'|--encoding",
        "'a\t1\t2'|--value-column",
        "'a\t1\r2\nb\t3\n'|--keep-cr",
        "a, 1|--trim",
        "a ,1|--trim",
        "a;1,5|--delimiter",
        "'key,value,ttl\na,1,60'|ttl_millis",
        "'a\t123\nb\t456\nc\t7'|line 3: it has no line end",
        "{\"kvs\":[{\"key\":\"YQ==\"}],\"more\":true}|more keys",
        "{\"count\":2,\"kvs\":[{\"key\":\"YQ==\"}]}|more keys",
        "{\"kvs\":[{\"key\":\"YQ==\"},{\"key\":\"Yg==\"}]}|--keys-only",
        "{\"kvs\":[{\"key\":\"YQ==\",\"lease\":7}]}|--lease-ttl",
        "'REDIS0010\372\tredis-ver'|snapshot (RDB)",
        "'*2\r\n$6\r\nSELECT'|Redis",
        "'SQLite format 3\0,x'|another database",
        "'My report,\n,\nkey,value\na,1'|--skip-lines 2",
        "'a,1\nb,\"2\nc,3'|line 2 has a quoted field",
        "'[\n{\"key\":1,\"value\":1},]'|line 2 is not JSON: bad syntax",
        "[{\"key\":1,\"value\":1}|ends too early",
        "PK\3\4x|save its data as CSV",
        "BZh91AY&SY|unpack it",
        "'a\0b\0,\0c\0'|--encoding utf-16le",
        "'\0a\0,\0c'|--encoding utf-16le",
        "'\377\376a\0,\0c'|not valid UTF-16LE"
      })
  void whatCannotBeReadNamesTheRemedy(String text, String message) {
    assertThatThrownBy(() -> read(text))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "greeting\thello\nuser/1\tAda\n",
        "key\tvalue\n",
        "flag\t\nuser/1\tAda\n",
        "a\t\"text\"\nb\t{\"c\":1}\n",
        "\0\0\0\1\t\377\nb\t\374\n",
        "a\tone\nb\tthree\nc\tfour"
      })
  void sortedTextNeedsNoEscapesAndNoOptions(String text) throws IOException {
    assertThat(read(text))
        .isEqualTo(
            text.lines()
                .map(line -> ByteText.printable(line.replace('\t', '=').getBytes(ISO_8859_1)))
                .toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "k/%d\t125000\n",
        "k/%d\t125000\r\n",
        "k/%d,125000\n",
        "k/%d;125000\r",
        "\"k/%d\",\"12\"\"5\n000\"\r\n",
        "{\"key\":\"k/%d\",\"value\":{\"a\":125000}}\n"
      })
  void anUnsortedFileIsRefusedWhereverItsLastRowIsCut(String row) throws IOException {
    String head =
        IntStream.range(0, 700)
            .mapToObj(i -> row.formatted(i * 7 % 700))
            .collect(Collectors.joining());
    String last = row.formatted(700);
    int whole = last.stripTrailing().length() + (row.startsWith("{") ? 0 : 1);
    for (int length = 1; length <= last.length(); length++) {
      byte[] bytes = (head + last.substring(0, length)).getBytes(UTF_8);
      for (InputStream in :
          List.of(pipe(bytes), new ByteArrayInputStream(gzipInTwoMembers(bytes)))) {
        if (length < whole) {
          assertThatThrownBy(() -> read(in)).hasMessageContaining("cut short");
        } else {
          assertThat(read(in)).hasSize(701).allMatch(record -> record.startsWith("k/"));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {",", "\t"})
  void aShortFileIsRefusedIfItsOpenValueIsTheShortestOfMany(String delimiter) throws IOException {
    String head = "k/2,125000\nk/1,125000\n".repeat(5).replace(",", delimiter) + "k/3" + delimiter;
    assertThatThrownBy(() -> read(head + "125")).hasMessageContaining("line 11: it has no line");
    assertThat(read(head + "125000")).hasSize(11);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"a\",\"value\":1,\"ttl_millis\":%s}\n",
        "[{\"key\":\"a\",\"value\":1,\"ttl_millis\":\"%s\"}]",
        "key,value,ttl_millis\na,1,%s\n",
        "key\tvalue\tttl_millis\na\t1\t%s\n"
      })
  void aTtlIsAWholeNumberAsProgramsWriteIt(String file) throws IOException {
    for (String ttl : List.of("86400000", "86400000.0", "8.64e7", "8.64E+07")) {
      var in = new ByteArrayInputStream(file.formatted(ttl).getBytes(UTF_8));
      try (var reader = new LoadReader(in, Dialect.of(LoadFormat.AUTO, false), notes::add)) {
        assertThat(((LoadLine.Entry) reader.next()).expiry())
            .isEqualTo(new Expiry.After(Duration.ofDays(1)));
      }
    }
  }

  @Test
  void aLargeDumpIsRefusedWhereverItsLastValueIsCut() {
    String dump = "a\t\nb\t" + "x".repeat(5_000) + "\nc\t";
    for (String rest : List.of("", "1", "123")) {
      assertThatThrownBy(() -> read(dump + rest)).hasMessageContaining("cut short");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'key,value\na,1\nkey,value'|3!a header below",
        "'b\t1\na\t2\nkey\tvalue\n'|3!a header below",
        "'key,value,ttl_millis\na,1,-1'|2!\"ttl_millis\" is not",
        "'key,value,ttl_millis\na,1,1.5'|2!\"ttl_millis\" is not",
        "'key;value;ttl_millis\na;1;60.000'|2!\"ttl_millis\" is not",
        "{\"key\":1,\"value\":1,\"ttl_millis\":1e999}|1!\"ttl_millis\" is not",
        "{\"key\":1,\"value\":1,\"ttl_millis\":0}|1!\"ttl_millis\" is not",
        "{\"key\":1,\"value\":1,\"ttl_millis\":1,\"expires_at\":2}|1!the TTL is given twice"
      })
  void aSingleRowThatIsNoRecordCanBePassedOver(String text, String reason) throws IOException {
    assertThat(read(text)).last().asString().startsWith(reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,\"", "[{\"key\":\""})
  void aQuoteWithoutEndDoesNotFillTheMemory(String start) {
    InputStream endless = new CircularInputStream(new byte[] {'x'}, -1);
    assertThatThrownBy(() -> read(new SequenceInputStream(pipe(start.getBytes(UTF_8)), endless)))
        .hasMessageContaining("of more than");
  }

  @Test
  void damagedFilesEndInRecordsOrInASentence() throws IOException {
    Random random = new Random(2);
    byte[] marks = "\"',;:[]{}\\/#\t\r\n\0\377u1".getBytes(ISO_8859_1);
    for (int round = 0; round < 5_000; round++) {
      byte[] bytes =
          SAME_RECORDS
              .get(round % SAME_RECORDS.size())
              .getBytes(round % 7 == 0 ? StandardCharsets.UTF_16 : UTF_8);
      bytes = round % 5 == 0 ? gzipInTwoMembers(bytes) : bytes;
      for (int left = random.nextInt(3); left >= 0; left--) {
        bytes[random.nextInt(bytes.length)] = marks[random.nextInt(marks.length)];
      }
      try {
        assertThat(read(new ByteArrayInputStream(bytes, 0, random.nextInt(3 * bytes.length))))
            .noneMatch(record -> record.contains("JsonReader"));
      } catch (IOException e) {
        assertThat(e).message().matches("(?s)(it|its|line) .*").doesNotContain("JsonReader");
      }
    }
  }
}
