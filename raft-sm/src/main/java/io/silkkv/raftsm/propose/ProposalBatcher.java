package io.silkkv.raftsm.propose;

import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.queue.Caller;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * The way of a group's commands into its log. It checks and encodes a command, and passes it to the
 * first of these stages. Each knows only the next one:
 *
 * <pre>
 * the shard's {@link Throttle} -&gt; {@link GroupThrottle} -&gt; {@link ProposalLane}
 *     -&gt; {@link ProposalSink}
 * </pre>
 *
 * <p>A command skips a throttle whose {@link WriteRate} is unlimited. The throttles come first, so
 * that a shard which is held back takes no place in the {@link Lanes} of its group.
 *
 * <p>A retry of a command that is still on its way shares its outcome instead of becoming a command
 * itself. Else, once commands wait longer than callers do, the log would carry little but repeated
 * ones, and so keep them waiting for ever.
 *
 * <p>Thread-safe.
 */
public final class ProposalBatcher implements AutoCloseable {
  private final int commandBytes;

  private final Limits limits;
  private final ProposalThreads threads;
  private final Lanes lanes;
  private final GroupThrottle groupThrottle;

  /** By shard, from when its rate is first limited until the group no longer serves it. */
  private final ConcurrentMap<Long, Throttle> throttles = new ConcurrentHashMap<>();

  /** What holds the commands of a group back. No method waits. */
  @FunctionalInterface
  public interface Limits {
    /**
     * Why no command of a shard may come now; null when one may. Asked after the size of the
     * command: who is refused for good must not be told to try again.
     */
    @Nullable ProposalException refusal(long shardId);

    /** What a shard may take of commands like this one, which has so many bytes. */
    default WriteRate ofShard(long shardId, Command command, int bytes) {
      return WriteRate.UNLIMITED;
    }

    /** What all shards may take together. */
    default WriteRate ofGroup() {
      return WriteRate.UNLIMITED;
    }

    default boolean carries(long shardId) {
      return true;
    }
  }

  /** Commands that may be retried; as many as the lanes and the log hold. */
  private final ConcurrentMap<Record, QueuedCommand> inFlight = new ConcurrentHashMap<>();

  /** What all attempts of a command have in common. */
  private record Numbered(long shardId, UUID clientId, long sequence) {}

  /** What all attempts of a step that finishes a transaction have in common. */
  private record Repeatable(long shardId, TransactionStep step) {}

  /** Commands and the entries that they shared. */
  public record Counts(long commands, long entries) {
    private Counts plus(Counts other) {
      return new Counts(commands + other.commands, entries + other.entries);
    }
  }

  public ProposalBatcher(
      long group,
      ProposalOptions options,
      Limits limits,
      ProposalSink sink,
      InstantSource clock,
      ProposalThreads threads) {
    this.commandBytes = options.commandBytes();
    this.limits = limits;
    this.threads = threads;
    this.lanes =
        new Lanes(
            new ProposalLane(group, LaneOptions.small(options), sink, clock, threads),
            new ProposalLane(group, LaneOptions.large(options), sink, clock, threads),
            options.largeBytes());
    this.groupThrottle = new GroupThrottle(group, limits::ofGroup, lanes, threads);
  }

  /** Like {@link #propose(long, Command, Object)}, for a command of the node itself. */
  public CompletableFuture<CommandResult> propose(long shardId, Command command) {
    return propose(shardId, command, null);
  }

  /**
   * Completes when the command is applied on this replica, or with a {@link ProposalException}.
   *
   * @param sender senders share the log evenly
   */
  public CompletableFuture<CommandResult> propose(
      long shardId, Command command, @Nullable Object sender) {
    return propose(shardId, command, sender, null);
  }

  /**
   * Proposes a command for a caller. It is refused or dropped if its outcome would come too late.
   *
   * @param caller null if the command is to be logged however long that takes
   */
  public CompletableFuture<CommandResult> propose(
      long shardId, Command command, @Nullable Object sender, @Nullable Caller caller) {
    Record identity = identity(shardId, command);
    QueuedCommand earlier = identity == null ? null : inFlight.get(identity);
    if (earlier != null && earlier.share(caller)) {
      QueuedCommand.claimInAnyCase(caller);
      return earlier.future;
    }
    byte[] encoded = EntryCodec.encode(command);
    ProposalException refusal = refusal(shardId, command, encoded.length);
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    if (command.finishes()) {
      // It frees locks, whoever still waits for it.
      QueuedCommand.claimInAnyCase(caller);
    }
    var queued =
        new QueuedCommand(
            new RoutedCommand(shardId, command),
            encoded,
            sender,
            command.finishes() ? null : caller,
            threads.now());
    WriteRate rate = limits.ofShard(shardId, command, encoded.length);
    if (rate.isLimited()) {
      throttleOf(shardId).offer(queued, rate);
    } else {
      groupThrottle.offer(queued, queued.sinceNanos);
    }
    if (identity != null && !queued.future.isDone()) {
      inFlight.put(identity, queued);
      var _ = queued.future.whenComplete((result, failure) -> inFlight.remove(identity, queued));
    }
    return queued.future;
  }

  private Throttle throttleOf(long shardId) {
    Throttle known = throttles.get(shardId);
    if (known != null) {
      return known;
    }
    throttles.keySet().removeIf(other -> !limits.carries(other));
    return throttles.computeIfAbsent(
        shardId,
        id ->
            new Throttle(
                "shard " + id,
                ChronoUnit.FOREVER.getDuration(),
                lanes.small()::serviceNanos,
                groupThrottle::offer,
                threads));
  }

  /** The rate that has held writes to a shard back within the last second. */
  public WriteRate rateInForce(long shardId) {
    Throttle own = throttles.get(shardId);
    return groupThrottle.inForce().min(own == null ? WriteRate.UNLIMITED : own.inForce());
  }

  /** Null when it is never repeated. The attempts of a transaction share a session number only. */
  private static @Nullable Record identity(long shardId, Command command) {
    TransactionStep step = command.step();
    if (step != null) {
      return command.finishes() ? new Repeatable(shardId, step) : null;
    }
    SessionStamp session = command.session();
    return session == null ? null : new Numbered(shardId, session.clientId(), session.sequence());
  }

  private @Nullable ProposalException refusal(long shardId, Command command, int bytes) {
    if (bytes > commandBytes) {
      return ProposalException.of(
          Reason.TOO_LARGE,
          "a command of "
              + bytes
              + " bytes is larger than the limit of "
              + commandBytes
              + "; split it");
    }
    ProposalException refusal = limits.refusal(shardId);
    boolean urgent = command.finishes() || command.isStamp();
    return refusal != null && urgent && refusal.reason() == Reason.OVERLOADED ? null : refusal;
  }

  public Counts counts() {
    return lanes.small().counts().plus(lanes.large().counts());
  }

  public WriteLanes lanes() {
    return new WriteLanes(lanes.small().statistics(), lanes.large().statistics());
  }

  /** Refuses what waits and what comes; entries in flight end through the log. */
  @Override
  public void close() {
    lanes.small().close();
    lanes.large().close();
    groupThrottle.close();
    throttles.values().forEach(Throttle::close);
  }
}
