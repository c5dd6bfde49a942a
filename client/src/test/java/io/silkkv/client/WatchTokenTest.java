package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchPosition;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WatchTokenTest {
  private static WatchPosition at(String start, String end, long sequence) {
    return WatchPosition.newBuilder()
        .setStart(ByteString.copyFromUtf8(start))
        .setEnd(ByteString.copyFromUtf8(end))
        .setShardId(2)
        .setSequence(sequence)
        .build();
  }

  private static WatchToken token(WatchPosition... positions) {
    return new WatchToken(
        WatchCursor.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setPrefix(true)
            .addAllPositions(List.of(positions))
            .build());
  }

  @Test
  void itsTextIsGoldenAndEveryCutOrWrongCharacterIsRefused() {
    String text = token(at("", "", 5)).toString();
    assertThat(text).isEqualTo("AQoBYRABKgQYAiAFseZsWQ");
    assertThat(WatchToken.parse(text + "\n")).isEqualTo(token(at("", "", 5)));
    // The last character has spare bits.
    for (int i = 0; i < text.length() - 1; i++) {
      String cut = text.substring(0, i);
      String wrong = cut + (text.charAt(i) == 'x' ? 'y' : 'x') + text.substring(i + 1);
      for (String bad : List.of(cut, wrong, cut + "!")) {
        assertThatThrownBy(() -> WatchToken.parse(bad))
            .isInstanceOf(KvException.InvalidRequest.class)
            .hasMessageContaining("damaged");
      }
    }
  }

  @Test
  void itIsOnlyForItsOwnKeys() {
    for (WatchOptions other : List.of(WatchOptions.key("a"), WatchOptions.prefix("ab"))) {
      assertThatThrownBy(() -> other.after(token(at("", "", 5))).start())
          .isInstanceOf(KvException.InvalidRequest.class)
          .hasMessageContaining("is for the prefix \"a\"");
    }
  }

  @Test
  void positionsFollowProgressSplitsAndMerges() {
    WatchToken three = token(at("", "ac", 1), at("ac", "af", 2), at("af", "", 3));

    assertThat(three.moved(List.of())).isEqualTo(three);
    assertThat(three.moved(List.of(at("", "ac", 7), at("af", "", 9))))
        .isEqualTo(token(at("", "ac", 7), at("ac", "af", 2), at("af", "", 9)));
    assertThat(three.moved(List.of(at("ac", "ad", 3), at("ad", "af", 2))))
        .isEqualTo(token(at("", "ac", 1), at("ac", "ad", 3), at("ad", "af", 2), at("af", "", 3)));
    assertThat(three.moved(List.of(at("", "af", 2))))
        .isEqualTo(token(at("", "af", 2), at("af", "", 3)));
    assertThat(three.moved(List.of(at("ac", "", 3))))
        .isEqualTo(token(at("", "ac", 1), at("ac", "", 3)));
  }

  @Test
  void theTokenOfAnEventCostsAsMuchAmongManyShardsAsAmongFew() {
    assertThat(bytesPerMove(2_000)).isLessThan(2 * bytesPerMove(20));
  }

  private static long bytesPerMove(int shards) {
    WatchPosition[] now = new WatchPosition[shards];
    Arrays.setAll(now, i -> at(i == 0 ? "" : "a" + (10_000 + i), "a" + (10_001 + i), 0));
    now[shards - 1] = now[shards - 1].toBuilder().clearEnd().build();
    WatchToken first = token(now);
    WatchToken token = first;
    SplittableRandom random = new SplittableRandom(shards);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int moves = 10_000;
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int sequence = 1; sequence <= moves; sequence++) {
      int shard = random.nextInt(shards);
      now[shard] = now[shard].toBuilder().setSequence(sequence).build();
      token = token.moved(List.of(now[shard]));
    }
    long bytes = threads.getCurrentThreadAllocatedBytes() - before;

    assertThat(WatchToken.parse(token.toString())).isEqualTo(token(now));
    assertThat(first.cursor().getPositionsList()).allMatch(at -> at.getSequence() == 0);
    return bytes / moves;
  }

  @Test
  void aVersionIsComparedWithThePositionOfItsKey() {
    WatchToken two = token(at("", "ac", 1), at("ac", "", 5));

    assertThat(two.precedes(ByteString.copyFromUtf8("ab"), 2)).isTrue();
    assertThat(two.precedes(ByteString.copyFromUtf8("ac"), 5)).isFalse();
    assertThat(two.precedes(ByteString.copyFromUtf8("az"), 6)).isTrue();
  }
}
