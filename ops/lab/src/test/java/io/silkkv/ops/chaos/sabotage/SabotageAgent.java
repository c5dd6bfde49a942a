package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.flush.PendingFlush;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.VersionEdit;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.v1.PinCutRequest;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.matcher.ElementMatcher;

/**
 * Puts a known bug into a node while its classes are loaded, so that the chaos suite can show that
 * it finds it. The product has no trace of this: the agent is made of test classes.
 */
public final class SabotageAgent {
  /** The newest position of each engine, by its version set. */
  public static final Map<Object, LogPosition> LATEST = new ConcurrentHashMap<>();

  /** Mutations between what a flush writes and what it says to have written. */
  private static final int HOLE = 40;

  /** The wait for them, when nobody writes any more. */
  private static final int HOLE_POLLS = Integer.getInteger("silkkv.sabotage.polls", 200);

  private static final long HOLE_POLL_MILLIS = 10;

  private static final String STORES = "io.silkkv.raftsm.shard.";

  /** The second data shard. */
  private static final long OVERLOOKED_SHARD = 3;

  private static final String LEVELS = "io.silkkv.engine.version.Levels";
  private static final String LOG_FILE =
      "org.apache.ratis.server.raftlog.segmented.BufferedWriteChannel";

  private SabotageAgent() {}

  /** Called by the JVM; the argument names a {@link Bug}. */
  public static void premain(String argument, Instrumentation instrumentation) {
    System.err.println("SABOTAGE: this node has the bug " + argument);
    if (Bug.valueOf(argument) == Bug.LATE_APPEND) {
      // As with 16 CPUs, so that a stalled event loop seldom has the next leader's connections.
      System.setProperty("io.netty.availableProcessors", "16");
    }
    changes(Bug.valueOf(argument)).forEach(change -> change.install(instrumentation));
  }

  static List<Change> changes(Bug bug) {
    return switch (bug) {
      case ACK_BEFORE_QUORUM ->
          List.of(
              new Change(
                  "org.apache.ratis.server.impl.LeaderStateImpl$MinMajorityMax",
                  named("getMajority"),
                  OneIsEnough.class));
      case READ_WITHOUT_LEASE ->
          List.of(
              new Change("io.silkkv.raftsm.consensus.ReadGate", named("leadsAlone"), Always.class));
      case PROMISE_BROKEN ->
          List.of(
              new Change(
                  "io.silkkv.raftsm.consensus.LeaderMonitor", named("promise"), Skipped.class));
      case SESSIONS_LOST ->
          List.of(
              new Change("io.silkkv.raftsm.apply.SessionTable", named("begin"), Forgotten.class),
              new Change("io.silkkv.raftsm.apply.SessionTable", named("record"), Skipped.class));
      case SESSIONS_LOST_IN_A_SPLIT ->
          List.of(
              new Change(STORES + "StoreSteps", named("giveAway"), NotHandedOn.class),
              new Change(STORES + "StoreFlushes", named("flushUpTo"), NotHandedOn.class));
      case NEEDED_LOG_PURGED ->
          List.of(
              new Change(STORES + "ReplicaStore", named("hasFlushed"), NeedsNoLog.class),
              new Change("io.silkkv.raftsm.group.Snapshots", named("overdue"), NeverOverdue.class));
      case FLUSHED_AHEAD ->
          List.of(
              new Change(
                  "io.silkkv.engine.LsmEngine",
                  named("write").and(takesArguments(2)),
                  Position.class),
              new Change("io.silkkv.engine.flush.FlushJob", named("run"), LatePosition.class));
      case CUT_WITHOUT_HOLD ->
          List.of(
              new Change("io.silkkv.raftsm.propose.HoldingSink", named("append"), NotHeld.class),
              new Change("io.silkkv.node.serve.backup.BackupCut", named("pin"), LatePin.class));
      case LATE_APPEND ->
          List.of(
              new Change(
                  "io.silkkv.raftsm.ratis.transport.TermGate", named("awaitTurn"), AtOnce.class));
      case TTLS_HALVED ->
          List.of(
              new Change(
                  "io.silkkv.raftsm.apply.UpdateResolver", named("expiresAt"), HalfALife.class));
      case CHANGES_DROPPED ->
          List.of(new Change("io.silkkv.node.serve.watch.Feed", named("isNew"), Overlooked.class));
      case RANGE_CONDITIONS_IGNORED ->
          List.of(new Change("io.silkkv.raftsm.apply.RangeChecks", named("holds"), Always.class));
      case TOMBSTONES_DROPPED ->
          List.of(
              new Change(
                  "io.silkkv.engine.sstable.SSTableWriter",
                  named("add").and(takesArguments(4)),
                  NoTombstones.class));
      case BLOB_FILES_DROPPED ->
          List.of(new Change(LEVELS, named("fileNumbers"), OnlyTables.class));
      case ACK_BEFORE_FSYNC ->
          List.of(new Change(LOG_FILE, named("flush").and(takesArguments(0)), NoFsync.class));
    };
  }

  /** An advice, and the methods of a class that it goes into. */
  record Change(String type, ElementMatcher<? super MethodDescription> method, Class<?> advice) {
    void install(Instrumentation instrumentation) {
      new AgentBuilder.Default()
          .with(AgentBuilder.Listener.StreamWriting.toSystemError().withErrorsOnly())
          .type(named(type))
          .transform((builder, description, loader, module, domain) ->
              builder.visit(Advice.to(advice).on(method)))
          .installOn(instrumentation);
    }
  }

  /** What the most advanced replica has counts as what a majority has. */
  public static final class OneIsEnough {
    private OneIsEnough() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(
        @Advice.Argument(0) long[] sorted, @Advice.Return(readOnly = false) long majority) {
      majority = sorted[sorted.length - 1];
    }
  }

  /** Half of each TTL is over at once. */
  public static final class HalfALife {
    private HalfALife() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Argument(0) Update update, @Advice.Return(readOnly = false) long end) {
      end -= update.ttlMillis() / 2;
    }
  }

  /** Now and then a watcher is taken to have a change already. */
  public static final class Overlooked {
    private Overlooked() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) boolean isNew) {
      isNew &= ThreadLocalRandom.current().nextInt(100) > 0;
    }
  }

  /** The method returns true without running. */
  public static final class AtOnce {
    private AtOnce() {}

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter() {
      return true;
    }

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) boolean result) {
      result = true;
    }
  }

  /** The method returns true. */
  public static final class Always {
    private Always() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) boolean held) {
      held = true;
    }
  }

  /** No outcome is known. */
  public static final class Forgotten {
    private Forgotten() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) CommandResult known) {
      known = null;
    }
  }

  /** The method does nothing, and returns null. */
  public static final class Skipped {
    private Skipped() {}

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter() {
      return true;
    }
  }

  /** A split forgets the outcomes of all clients, before the new shard begins with them. */
  public static final class NotHandedOn {
    private NotHandedOn() {}

    @Advice.OnMethodEnter
    static void enter(@Advice.FieldValue("store") Object store)
        throws ReflectiveOperationException {
      forgetOutcomes(store);
    }
  }

  /** The engine's owner keeps its classes to itself. */
  public static void forgetOutcomes(Object store) throws ReflectiveOperationException {
    Object open = read(read(store, "engines"), "open");
    if (open == null) {
      return;
    }
    Object table = read(read(open, "state"), "sessions");
    for (Object session : ((Map<?, ?>) read(table, "sessions")).values()) {
      ((Map<?, ?>) read(read(session, "outcomes"), "results")).clear();
    }
    field(table, "resultCount").setInt(table, 0);
  }

  static Object read(Object from, String name) throws ReflectiveOperationException {
    return field(from, name).get(from);
  }

  static Field field(Object of, String name) throws ReflectiveOperationException {
    Field field = of.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** A group's snapshot does not wait for one of its shards. */
  public static final class NeedsNoLog {
    private NeedsNoLog() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(
        @Advice.FieldValue("shardId") long shardId,
        @Advice.Return(readOnly = false) boolean flushed) {
      // Staged SST files would go too early as well, which ends a node before the log is missed.
      flushed |=
          shardId == OVERLOOKED_SHARD
              && !StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                  .getCallerClass()
                  .getName()
                  .endsWith(".StagedTables");
    }
  }

  /** Nor is that shard flushed with the others, which would hide the bug from most crashes. */
  public static final class NeverOverdue {
    private NeverOverdue() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) List<?> stores) {
      stores = withoutOverlooked(stores);
    }
  }

  /**
   * Advice is inlined, so it cannot hold a lambda. Nor may its signature name the store's class,
   * which would then be loaded before it can be changed.
   */
  public static List<?> withoutOverlooked(List<?> stores) {
    return stores.stream()
        .filter(store -> ((ReplicaStore) store).shardId() != OVERLOOKED_SHARD)
        .toList();
  }

  /** Notes how far an engine is. */
  public static final class Position {
    private Position() {}

    @Advice.OnMethodExit
    static void exit(
        @Advice.FieldValue("versions") Object versions, @Advice.Argument(1) LogPosition position) {
      LATEST.put(versions, position);
    }
  }

  /**
   * What a flush will say: the newest position of its engine, once some more was written. So each
   * crash finds a hole, however fast the machine is.
   */
  public static PendingFlush ahead(Object versions, PendingFlush flush)
      throws InterruptedException {
    VersionEdit.Flushed right = flush.flushed();
    LogPosition latest = right.position();
    for (int i = 0; i < HOLE_POLLS && flush.memtable() != null; i++) {
      latest = LATEST.getOrDefault(versions, latest);
      if (latest.sequence() >= right.position().sequence() + HOLE) {
        break;
      }
      Thread.sleep(HOLE_POLL_MILLIS);
    }
    return new PendingFlush(
        flush.memtable(),
        flush.ingested(),
        new VersionEdit.Flushed(latest, right.attachment()),
        flush.done());
  }

  /**
   * A flush says that everything is durable that was applied when it wrote, not when it was cut.
   */
  public static final class LatePosition {
    private LatePosition() {}

    @Advice.OnMethodEnter
    static void enter(
        @Advice.FieldValue("versions") Object versions,
        @Advice.Argument(value = 0, readOnly = false) PendingFlush flush)
        throws InterruptedException {
      flush = ahead(versions, flush);
    }
  }

  /** Entries pass a hold. */
  public static final class NotHeld {
    private NotHeld() {}

    // What is assigned goes to the field.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodEnter
    static void enter(@Advice.FieldValue(value = "queueing", readOnly = false) boolean queueing) {
      queueing = false;
    }
  }

  /** One shard is pinned late, as after a GC pause. Under a hold that is harmless. */
  public static final class LatePin {
    private LatePin() {}

    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(0) PinCutRequest.Shard shard) throws InterruptedException {
      if (shard.getShardId() == OVERLOOKED_SHARD) {
        Thread.sleep(200);
      }
    }
  }

  /** No blob file belongs to a tree. */
  public static final class OnlyTables {
    private OnlyTables() {}

    @Advice.OnMethodExit
    static void exit(@Advice.This Object tree, @Advice.Return Set<Long> numbers) {
      numbers.removeAll(LiveBlobFiles.of((Levels) tree).files().keySet());
    }
  }

  /** The log's bytes are written, and taken to be durable. */
  public static final class NoFsync {
    private NoFsync() {}

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter(@Advice.This Object channel) throws ReflectiveOperationException {
      Method write = channel.getClass().getDeclaredMethod("flushBuffer");
      write.setAccessible(true);
      write.invoke(channel);
      return true;
    }
  }

  /** Deletions do not reach table files. */
  public static final class NoTombstones {
    private NoTombstones() {}

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter(
        @Advice.Argument(2) ValueKind kind, @Advice.FieldValue("entries") long entries) {
      // An empty table would stop the node before any checker sees the loss.
      return kind == ValueKind.DELETE && entries > 0;
    }
  }
}
