package io.silkkv.ops.backup.take;

import io.grpc.Channel;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetTimeRequest;
import io.silkkv.v1.GetTimeResponse;
import io.silkkv.v1.TransferGrpc;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time by the median of this machine's wall clock and those of the nodes, so that one wrong
 * clock does not make a backup look older than it is. An even number of clocks has two medians: a
 * backup takes the later one, and a restore the earlier one.
 */
public final class ClusterClock {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);
  private static final long DEADLINE_SECONDS = 3;
  private static final Duration WORTH_A_WARNING = Duration.ofMinutes(1);

  private final Instant own;

  /** How far each clock is ahead of this machine's, which is among them; ascending. */
  private final List<Duration> offsets;

  /**
   * @param nodeOffsets how far the clock of each node is ahead of this machine's
   */
  public ClusterClock(Instant own, List<Duration> nodeOffsets) {
    this.own = own;
    this.offsets = Stream.concat(nodeOffsets.stream(), Stream.of(Duration.ZERO)).sorted().toList();
  }

  /** Asks all nodes at once. Those that do not answer are left out. */
  public static ClusterClock read(AdminClient admin, ShardMap map, InstantSource clock)
      throws InterruptedException {
    List<Channel> nodes = map.nodes().stream().map(admin::channel).toList();
    Instant asked = clock.instant();
    List<Instant> answers = new ArrayList<>();
    for (Future<GetTimeResponse> call : nodes.stream().map(ClusterClock::ask).toList()) {
      try {
        answers.add(Instant.ofEpochMilli(call.get().getWallMillis()));
      } catch (ExecutionException e) {
        LOG.debug("a node does not tell its time", e);
      }
    }
    Instant now = clock.instant();
    return new ClusterClock(now, answers.stream().map(time -> offset(time, asked, now)).toList());
  }

  private static Future<GetTimeResponse> ask(Channel node) {
    return TransferGrpc.newFutureStub(node)
        .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
        .getTime(GetTimeRequest.getDefaultInstance());
  }

  /** The smallest that explains the answer, so that a slow answer shifts nothing. */
  private static Duration offset(Instant theirs, Instant asked, Instant answered) {
    if (theirs.isBefore(asked)) {
      return Duration.between(asked, theirs);
    }
    return theirs.isAfter(answered) ? Duration.between(answered, theirs) : Duration.ZERO;
  }

  /** When the clocks were read, at the earliest. */
  public Instant earliest() {
    return own.plus(offsets.get((offsets.size() - 1) / 2));
  }

  /** When the clocks were read, at the latest. */
  public Instant latest() {
    return own.plus(offsets.get(offsets.size() / 2));
  }

  /** What to add to this machine's clock for {@link #latest}. */
  public Duration offset() {
    return Duration.between(own, latest());
  }

  /** Says so if this machine's clock is far from a median. */
  public Optional<String> warning() {
    return Stream.of(earliest(), latest())
        .filter(time -> Duration.between(own, time).abs().compareTo(WORTH_A_WARNING) > 0)
        .findFirst()
        .map(time ->
            "this machine's clock shows "
                + Instant.ofEpochSecond(own.getEpochSecond())
                + ", but the cluster's shows "
                + Instant.ofEpochSecond(time.getEpochSecond())
                + "; correct the wrong one");
  }
}
