package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.silkkv.engine.testkit.Seeded;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RequestParserTest {
  private static final List<String> NOISE =
      List.of(
          "*",
          "$",
          "\r\n",
          "\n",
          "\r",
          "-1",
          "0",
          "3",
          "99999999999",
          "$3000000\r\n",
          "*2\r\n",
          "\"",
          "'",
          "\\",
          "\\x4",
          " ",
          "\377");

  @RegisterExtension final Seeded seeded = new Seeded();

  /** Feeds pieces of random lengths, until the first malformed request. */
  private static List<Request> parse(String bytes, IntSupplier piece, boolean admitted) {
    var parser = new RequestParser(() -> admitted);
    ByteBuf in = Unpooled.wrappedBuffer(Bytes.of(bytes)).writerIndex(0);
    List<Request> requests = new ArrayList<>();
    while (in.writerIndex() < bytes.length()) {
      in.writerIndex(Math.min(bytes.length(), in.writerIndex() + piece.getAsInt()));
      for (Request next = parser.next(in); next != null; next = parser.next(in)) {
        requests.add(next);
        if (next instanceof Request.Malformed) {
          return requests;
        }
      }
    }
    return requests;
  }

  private static List<Request> parse(String bytes) {
    return parse(bytes, bytes::length, true);
  }

  private static String encode(List<String> words) {
    return words.stream()
        .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
        .collect(Collectors.joining("", "*" + words.size() + "\r\n", ""));
  }

  private static String noise(RandomGenerator random) {
    return random
        .ints(random.nextInt(4), 0, NOISE.size())
        .mapToObj(NOISE::get)
        .collect(Collectors.joining());
  }

  private static Request malformed(String why) {
    return new Request.Malformed("ERR Protocol error: " + why);
  }

  @Test
  void validAndDamagedBytesMeanTheSameHoweverTheyAreCut() {
    RandomGenerator random = seeded.random();
    for (int round = 0; round < 20_000; round++) {
      List<Args> sent =
          Stream.generate(() ->
                  new Args(
                      Stream.generate(() -> noise(random)).limit(1L + random.nextInt(4)).toList()))
              .limit(3)
              .toList();
      var bytes = new StringBuilder();
      sent.forEach(args -> bytes.append(encode(args.words())));
      assertThat(parse(bytes.toString(), () -> 1 + random.nextInt(9), true)).isEqualTo(sent);

      for (int damage = random.nextInt(3); damage >= 0; damage--) {
        int at = random.nextBoolean() ? 0 : random.nextInt(bytes.length());
        bytes.replace(at, at + random.nextInt(3), noise(random));
      }
      assertThat(parse(bytes.toString(), () -> 1 + random.nextInt(9), true))
          .isEqualTo(parse(bytes.toString()));
    }
  }

  @Test
  void inlineCommandsKnowQuotesAndEscapes() {
    assertThat(parse("\r\n set \"a\\x41\\n\" 'b\\'\\n' \"\"\r\n"))
        .containsExactly(new Args(List.of("set", "aA\n", "b'\\n", "")));
    assertThat(parse("set \"a\"b\n")).containsExactly(malformed("unbalanced quotes in request"));
  }

  @Test
  void aLimitIsEnforcedBeforeTheBytesArrive() {
    assertThat(parse("*500001\r\n")).containsExactly(malformed("invalid multibulk length"));
    assertThat(parse("*1\r\n$2000000000\r\n")).containsExactly(malformed("invalid bulk length"));
    assertThat(parse("*1\r\n*")).containsExactly(malformed("expected '$', got '*'"));
    assertThat(parse("a".repeat(RequestParser.MAX_LINE_BYTES)))
        .containsExactly(malformed("too big inline request"));
    assertThat(parse("*11\r\n", () -> 1, false))
        .containsExactly(malformed("unauthenticated multibulk length"));
    assertThat(parse("*1\r\n$2097153\r\n")).singleElement().isInstanceOf(Request.TooLarge.class);
  }

  @Test
  void aRequestThatIsTooLargeIsSkipped() {
    assertThat(
            parse(
                encode(Collections.nCopies(34, "x".repeat(1 << 20))) + "ping\n",
                () -> 65_536,
                true))
        .containsExactly(
            new Request.TooLarge("ERR the request exceeds 33554432 bytes: split it"),
            new Args(List.of("ping")));
  }
}
