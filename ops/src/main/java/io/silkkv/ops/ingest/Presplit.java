package io.silkkv.ops.ingest;

import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.ProgressLine;
import io.silkkv.router.KeyText;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.SplitShardRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Splits shards before their keys come, while that moves no data. Each round halves all shards that
 * lack a cut, in one change of the map, so a thousand shards take ten rounds.
 */
public final class Presplit {
  private static final Duration MIN_PAUSE = Duration.ofMillis(20);

  /** A poll of the map costs more with each shard. */
  private static final Duration PAUSE_PER_SHARD = Duration.ofNanos(250_000);

  private final AdminClient admin;
  private final Console console;
  private final Duration timeout;
  private final boolean kept;

  /**
   * @param timeout how long it goes on while no shard is made
   * @param kept whether the cuts count as placed by hand, so that no automatic merge removes them
   */
  public Presplit(AdminClient admin, Console console, Duration timeout, boolean kept) {
    this.timeout = timeout;
    this.admin = admin;
    this.console = console;
    this.kept = kept;
  }

  /**
   * Returns when a shard starts at each of the keys, or the cluster has as many as it may.
   *
   * @param cuts ascending
   * @throws OpsException when it times out
   */
  public void make(List<ByteString> cuts) throws InterruptedException {
    ShardMap map = admin.map().shards();
    List<ByteString> wanted = missing(map, cuts);
    AtomicInteger made = new AtomicInteger();
    ProgressLine line =
        new ProgressLine(
            console,
            () ->
                String.format(Locale.ROOT, "created %,d of %,d shards", made.get(), wanted.size()));
    try (line) {
      long progressAt = console.nanoClock().getAsLong();
      for (List<ByteString> open = wanted;
          !open.isEmpty() && map.shards().size() < ShardMap.MAX_SHARDS;
          open = missing(map, open)) {
        String obstacle = halve(map, open);
        long now = console.nanoClock().getAsLong();
        if (made.getAndSet(wanted.size() - open.size()) < made.get()) {
          progressAt = now;
        } else if (now - progressAt >= timeout.toNanos()) {
          throw new OpsException(
              ExitCode.UNAVAILABLE,
              "cannot split at " + KeyText.show(open.get(0)) + ": " + obstacle);
        }
        pause(map);
        map = admin.map().shards();
      }
    }
  }

  private static List<ByteString> missing(ShardMap map, List<ByteString> cuts) {
    return cuts.stream().filter(cut -> !map.find(cut).start().equals(cut)).toList();
  }

  /**
   * Has each shard that is at rest split at the middle one of its cuts. Returns what may hinder.
   */
  private String halve(ShardMap map, List<ByteString> open) {
    List<ByteString> middles =
        open.stream()
            .filter(cut -> map.atRest(map.find(cut).shardId()))
            .collect(Collectors.groupingBy(map::find, LinkedHashMap::new, Collectors.toList()))
            .values()
            .stream()
            .map(within -> within.get(within.size() / 2))
            .limit(Math.max(0, ShardMap.MAX_SHARDS - map.shards().size() - map.splitting().size()))
            .toList();
    try {
      if (!middles.isEmpty()) {
        long _ =
            admin.splitShard(
                SplitShardRequest.newBuilder()
                    .setShardId(map.find(middles.get(0)).shardId())
                    .setAt(middles.get(0))
                    .addAllAlsoAt(middles.subList(1, middles.size()))
                    .setMergeable(!kept)
                    .build());
      }
      return "a change of the shard is pending; see 'silkkv shard list'";
    } catch (OpsException e) {
      if (e.exitCode() == ExitCode.DENIED) {
        throw e;
      }
      // The cluster may have begun a handover since the map was read.
      return String.valueOf(e.getMessage());
    }
  }

  private static void pause(ShardMap map) throws InterruptedException {
    LockSupport.parkNanos(
        MIN_PAUSE.plus(PAUSE_PER_SHARD.multipliedBy(map.shards().size())).toNanos());
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }
}
