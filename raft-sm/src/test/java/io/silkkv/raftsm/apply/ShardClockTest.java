package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.command.WallOrigins;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ShardClockTest {
  private long realMillis;

  private RunningClock replica(Random random) {
    long origin = random.nextLong();
    return new RunningClock(() -> origin + realMillis * 1_000_000, new Random(random.nextLong()));
  }

  /**
   * Any replica timestamps, however far behind; timestamps wait, overtake each other, and replicas
   * restart.
   */
  @Test
  void noTtlEndsEarly() {
    record Made(TimeStamp stamp, long at) {}
    Random random = new Random(1);
    RunningClock[] replicas = {replica(random), replica(random), replica(random)};
    int[] applied = new int[3];
    List<ShardClock> log = new ArrayList<>(List.of(ShardClock.UNUSED));
    List<Made> waiting = new ArrayList<>();
    // A put's TTL counts from the clock at its entry, and its call began before its timestamp.
    long largestLag = Long.MIN_VALUE;
    for (int step = 0; step < 50_000; step++) {
      realMillis += random.nextInt(50);
      int one = random.nextInt(3);
      if (random.nextInt(200) == 0) {
        replicas[one] = replica(random);
      }
      applied[one] = Math.min(log.size() - 1, applied[one] + random.nextInt(4));
      replicas[one].follow(log.get(applied[one]));
      waiting.add(new Made(replicas[one].stamp(), realMillis));
      while (!waiting.isEmpty() && random.nextInt(3) > 0) {
        Made made = waiting.remove(random.nextInt(waiting.size()));
        ShardClock next = log.getLast().after(made.stamp());
        if (next != null) {
          log.add(next);
          largestLag = Math.max(largestLag, made.at() - next.millis());
          assertThat(realMillis - next.millis()).isGreaterThanOrEqualTo(largestLag);
        }
      }
    }
    assertThat(log).hasSizeGreaterThan(5_000);
  }

  @Test
  void aFailoverLosesOnlyTheDelayOfOneStamp() {
    Random random = new Random(2);
    List<RunningClock> replicas = List.of(replica(random), replica(random), replica(random));
    ShardClock clock = ShardClock.UNUSED;
    for (int term = 0; term < 100; term++) {
      clock = clock.after(replicas.get(term % 3).stamp());
      realMillis += 2;
      for (RunningClock replica : replicas) {
        replica.follow(clock);
      }
      realMillis += 998;
    }
    assertThat(clock.millis()).isEqualTo(99 * 998);
  }

  @Test
  void goldenBytes() {
    Slice key = Slice.utf8("k");
    List<Update> updates =
        List.of(
            new Update.PutFor(key, Slice.utf8("v"), 9),
            new Update.Touch(key, 8),
            Update.increment(key, -1, 7),
            new Update.Expire(key));
    Command command = Command.updating(null, List.of(), updates).at(new TimeStamp(1, 0, 3));
    assertThat(HexFormat.of().formatHex(EntryCodec.encode(command)))
        .isEqualTo(
            "180000"
                + "00000000000000010003"
                + "0004"
                + "04016b017609"
                + "05016b08"
                + "06016bffffffffffffffff07"
                + "07016b")
        .hasSize(2 * EntryCodec.encodedBytes(command));

    ShardState state = ShardState.decode(new byte[0], SessionOptions.DEFAULT);
    assertThat(state.advance(command.time())).isTrue();
    state.watchFor(5);
    assertThat(HexFormat.of().formatHex(state.encode()))
        .isEqualTo("050000" + "00000000000000010103" + "05" + "0100000000");
    ShardState read = ShardState.decode(state.encode(), SessionOptions.DEFAULT);
    assertThat(read.watched()).isTrue();
    assertThat(read.recovered(Slice.EMPTY, Slice.utf8("z"), Map.of()).clock())
        .isEqualTo(new ShardClock(1, 1, 3));
  }

  @Test
  void goldenBytesWithOrigins() {
    WallOrigins origins = new WallOrigins(Map.of("b", -1L, "a", 2L));
    String bytes = "02" + "01610000000000000002" + "0162ffffffffffffffff";
    Command stamp =
        Command.updating(null, List.of(), List.of()).at(new TimeStamp(1, 0, 3, origins));
    byte[] encoded = EntryCodec.encode(stamp);
    assertThat(HexFormat.of().formatHex(encoded))
        .isEqualTo("580000" + "00000000000000010003" + bytes + "0000")
        .hasSize(2 * EntryCodec.encodedBytes(stamp));
    byte[] entry =
        EntryCodec.entry(
            2, new LogEntry.Commands(0, 0, List.of(new RoutedCommand(2, stamp))), List.of(encoded));
    assertThat(entry[0]).isEqualTo((byte) 8);
    assertThat(((LogEntry.Commands) EntryCodec.decode(2, entry)).commands().get(0).command().time())
        .isEqualTo(stamp.time());

    ShardState state = ShardState.decode(new byte[0], SessionOptions.DEFAULT);
    assertThat(state.advance(stamp.time())).isTrue();
    assertThat(state.advance(new TimeStamp(1, 0, 4))).isTrue();
    assertThat(HexFormat.of().formatHex(state.encode()))
        .isEqualTo("070000" + "00000000000000010204" + "00" + bytes + "000000" + "0100000000");
    assertThat(ShardState.decode(state.encode(), SessionOptions.DEFAULT).clock())
        .isEqualTo(new ShardClock(1, 2, 4, origins));
  }

  @Test
  void aMergedShardCountsFromTheLaterStampOfItsParents() {
    ShardClock left = new ShardClock(1, 1, 100, new WallOrigins(Map.of("a", 5_000L, "b", 0L)));
    ShardClock right = new ShardClock(2, 1, 4_000, new WallOrigins(Map.of("a", 1_000L)));
    assertThat(ShardClock.merged(left, right).origins().byPeer()).isEqualTo(Map.of("a", 1_100L));
    assertThat(ShardClock.merged(left, ShardClock.UNUSED).origins()).isEqualTo(left.origins());
  }
}
