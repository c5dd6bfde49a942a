package io.silkkv.resp;

import io.silkkv.resp.Databases.Database;
import io.silkkv.router.Limits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The commands between {@code MULTI} and {@code EXEC}. Confined to the event loop. */
final class QueuedTransaction {
  static final int MAX_COMMANDS = 3 * Limits.TRANSACTION_KEYS;

  /** For a command without keys, whose words may be patterns. */
  private static final int LOCAL_STEPS_PER_BYTE = 32;

  private record Queued(RedisCommand command, Args args, @Nullable Database database) {}

  private final List<Queued> queued = new ArrayList<>();
  private final Set<String> keys = new LinkedHashSet<>();
  private long bytes;
  private long keyBytes;
  private boolean failed;

  /** Of the next command; null after a {@code SELECT} that is refused. */
  private @Nullable Database database;

  QueuedTransaction(@Nullable Database database) {
    this.database = database;
  }

  @Nullable Database database() {
    return database;
  }

  void select(@Nullable Database selected) {
    database = selected;
  }

  long heldBytes() {
    return bytes + keyBytes;
  }

  void add(RedisCommand command, Args args) {
    if (database == null && !(command.action() instanceof RedisCommand.Local)) {
      throw Refusal.noDatabase();
    } else if (failed) {
      return;
    } else if (queued.size() == MAX_COMMANDS
        || bytes + args.bytes() > RequestParser.MAX_REQUEST_BYTES) {
      throw new Refusal(
          "ERR a transaction may have at most "
              + MAX_COMMANDS
              + " commands and "
              + RequestParser.MAX_REQUEST_BYTES
              + " bytes: split it");
    }
    if (command.action() instanceof RedisCommand.OnKeys data) {
      addKeys(data.keys().of(args));
    } else if (command.action() instanceof RedisCommand.Prepared) {
      addKeys(RedisCommand.Keys.COUNTED.of(args));
    }
    queued.add(new Queued(command, args, database));
    bytes += args.bytes();
  }

  private void addKeys(List<String> names) {
    for (String key : Objects.requireNonNull(database).stored(names)) {
      keyBytes += keys.add(key) ? key.length() : 0;
    }
    if (keys.size() > Limits.TRANSACTION_KEYS) {
      throw Refusal.tooManyKeys();
    }
  }

  /** A command could not be queued, so none will run. */
  void fail() {
    failed = true;
    queued.clear();
    keys.clear();
    bytes = 0;
    keyBytes = 0;
  }

  Job job(Session session, WatchRegistry.@Nullable Watch watch) {
    if (failed) {
      throw new Refusal("EXECABORT Transaction discarded because of previous errors.");
    }
    keys.addAll(watch == null ? Set.of() : watch.keys());
    List<Function<Draft, Reply>> bodies = new ArrayList<>();
    Info info = null;
    Job.Kind kind = Job.Kind.WRITE;
    for (Queued next : queued) {
      RedisCommand.Action action = next.command().action();
      if (action instanceof RedisCommand.Prepared script) {
        kind = Job.Kind.SCRIPT;
        action = script.bind().apply(session, next.args());
      }
      if (action instanceof RedisCommand.OnKeys data) {
        Database selected = Objects.requireNonNull(next.database());

        bodies.add(draft -> data.body().apply(draft.in(selected), next.args()));
      } else if (next.command().name().equals("info")) {
        // The statistics belong to the event loop, and the execution may not run there.
        Info snapshot = info == null ? Info.of(session) : info;
        info = snapshot;
        bodies.add(local(next.args(), snapshot::reply));
      } else if (action instanceof RedisCommand.Local local) {
        bodies.add(local(next.args(), args -> local.body().apply(session, args)));
      }
    }
    return new Job(
        session,
        kind,
        keys,
        bytes,
        draft ->
            watch == null || session.shared().onLoop(() -> watch.holds(draft))
                ? execute(bodies, draft)
                : Reply.NIL_ARRAY);
  }

  private static Function<Draft, Reply> local(Args args, Function<Args, Reply> body) {
    return draft -> {
      draft.effort().spend(LOCAL_STEPS_PER_BYTE * args.bytes());
      Reply reply = body.apply(args);
      draft.effort().spend(reply.size());
      return reply;
    };
  }

  private static Reply execute(List<Function<Draft, Reply>> bodies, Draft draft) {
    List<Reply> replies = new ArrayList<>();
    long size = 0;
    // A reply or a change that is too large fails the whole round, so its rest is of no use.
    for (int i = 0;
        i < bodies.size()
            && size <= Reply.MAX_BYTES
            && draft.changedBytes() <= Draft.MAX_CHANGED_BYTES;
        i++) {
      replies.add(run(bodies.get(i), draft));
      size += replies.get(i).size();
    }
    return Reply.array(replies);
  }

  private static Reply run(Function<Draft, Reply> body, Draft draft) {
    try {
      return body.apply(draft);
    } catch (Refusal refusal) {
      if (refusal.isOwnLimit()) {
        draft.refuse(
            new Refusal("EXECABORT Transaction discarded because of: " + refusal.reason()));
      }
      return Refusal.replyTo(refusal);
    }
  }
}
