package io.silkkv.resp;

import io.silkkv.resp.Databases.Database;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The protocol state of one connection: login, database, transaction and watch. It dispatches the
 * connection's commands. Confined to the event loop.
 */
final class Session {
  private static final Reply QUEUED = Reply.status("QUEUED");
  private static final Set<String> OPEN_TO_ALL = Set.of("auth", "hello", "quit", "reset");

  /** Of a command that runs alone, which reads its options on the event loop. */
  private static final int MAX_ALONE_WORDS = 1024;

  final long id;
  boolean resp3;
  @Nullable String name;

  /** The connection ends behind the replies so far. */
  boolean over;

  private final GatewayContext shared;
  private final Logins logins;
  private Logins.@Nullable Entry login;
  private @Nullable QueuedTransaction transaction;
  private WatchRegistry.@Nullable Watch watch;
  private boolean closed;

  /**
   * Null after a refused {@code SELECT}. Some libraries ignore that error, and would go on with the
   * keys of another database.
   */
  private @Nullable Database database;

  /** Of the current login; created on demand. */
  private @Nullable Pipeline pipeline;

  /** Of transactions under way. */
  private long committingBytes;

  Session(long id, Logins logins, GatewayContext shared) {
    this.id = id;
    this.logins = logins;
    this.shared = shared;
    this.database = shared.settings().databases().first();
  }

  GatewayContext shared() {
    return shared;
  }

  boolean isAdmitted() {
    return login != null || logins.own() != null;
  }

  Keyspace keyspace() {
    return login != null ? login.keyspace() : Objects.requireNonNull(logins.own(), "a login");
  }

  Database database() {
    if (database == null) {
      throw Refusal.noDatabase();
    }
    return database;
  }

  long heldBytes() {
    return committingBytes
        + (transaction == null ? 0 : transaction.heldBytes())
        + (watch == null ? 0 : watch.heldBytes());
  }

  /** Whether the command must wait for the earlier replies, and the later commands for its own. */
  boolean runsAlone(@Nullable RedisCommand command) {
    return shared.settings().serial()
        || (command != null
            && (command.action() instanceof RedisCommand.Alone
                || command.name().equals("reset")
                // Only its outcome tells which database the later commands use.
                || (command.name().equals("exec")
                    && transaction != null
                    && transaction.database() != database)));
  }

  CompletableFuture<Reply> execute(@Nullable RedisCommand command, Args args) {
    try {
      if (command == null) {
        if (isAdmitted()) {
          shared.metrics().unsupported(args);
        }
        throw CommandTable.unknown(args);
      } else if (!command.accepts(args)) {
        throw Refusal.arity(command.name());
      } else if (!isAdmitted() && !OPEN_TO_ALL.contains(command.name())) {
        throw new Refusal("NOAUTH Authentication required.");
      } else if (transaction != null && !(command.action() instanceof RedisCommand.Control)) {
        return CompletableFuture.completedFuture(queue(transaction, command, args));
      }
    } catch (Refusal refusal) {
      return CompletableFuture.completedFuture(
          reject(command, args, String.valueOf(refusal.getMessage())));
    }
    try {
      if (command.name().equals("select")) {
        database = select(args);
      } else if (command.name().equals("info") && Info.countsKeys(args)) {
        return keyspace().census().refresh().thenCompose(counted -> run(command.action(), args));
      }
      return run(command.action(), args);
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  private @Nullable Database select(Args args) {
    return args.size() == 2 ? shared.settings().databases().named(args.get(1)) : null;
  }

  /** The reply to a command that is neither run nor queued. */
  Reply reject(@Nullable RedisCommand command, Args args, String error) {
    if (command != null && command.name().equals("exec")) {
      discard();
      return Reply.error(
          "EXECABORT Transaction discarded because of: " + error.replaceFirst("^ERR ", ""));
    } else if (transaction == null && args.name().equals("select") && select(args) != database) {
      database = null;
    }
    return reject(error);
  }

  /** The reply to a request that was not parsed. */
  Reply reject(String error) {
    if (transaction != null) {
      transaction.fail();
    }
    return Reply.error(error);
  }

  private Reply queue(QueuedTransaction open, RedisCommand command, Args args) {
    if (command.action() instanceof RedisCommand.Alone) {
      throw new Refusal("ERR Command not allowed inside a transaction");
    }
    // EXEC has ended the watch by then, and a later one must stay.
    open.add(
        command.name().equals("unwatch")
            ? RedisCommand.local("unwatch", 1, (session, none) -> Reply.OK)
            : command,
        args);
    if (command.name().equals("select")) {
      open.select(select(args));
    }
    return QUEUED;
  }

  private CompletableFuture<Reply> run(RedisCommand.Action action, Args args) {
    if (action instanceof RedisCommand.OnKeys data) {
      return submit(data.kind(), data, args);
    } else if (action instanceof RedisCommand.Prepared script) {
      return submit(Job.Kind.SCRIPT, script.bind().apply(this, args), args);
    } else if (action instanceof RedisCommand.Local local) {
      return CompletableFuture.completedFuture(local.body().apply(this, args));
    } else if (action instanceof RedisCommand.Control control) {
      return control.body().apply(this, args);
    }
    if (args.size() > MAX_ALONE_WORDS) {
      throw new Refusal("ERR this command may have at most " + MAX_ALONE_WORDS + " words");
    }
    return ((RedisCommand.Alone) action).body().apply(this, args);
  }

  private CompletableFuture<Reply> submit(Job.Kind kind, RedisCommand.OnKeys data, Args args) {
    Database selected = database();
    if (kind == Job.Kind.DELETE) {
      return submit(Job.deleting(this, selected, data.keys().of(args), args.bytes()));
    }
    return submit(
        new Job(
            this,
            kind,
            selected.stored(data.keys().of(args)),
            args.bytes(),
            draft -> data.body().apply(draft.in(selected), args)));
  }

  private CompletableFuture<Reply> submit(Job job) {
    if (pipeline == null) {
      pipeline = keyspace().newPipeline();
    }
    return pipeline.submit(job);
  }

  void multi() {
    if (transaction != null) {
      throw new Refusal("ERR MULTI calls can not be nested");
    }
    transaction = new QueuedTransaction(database);
  }

  CompletableFuture<Reply> exec() {
    QueuedTransaction ending = inTransaction("EXEC");
    transaction = null;
    WatchRegistry.Watch guard = watch;
    Job job;
    try {
      job = ending.job(this, guard);
    } catch (Refusal failed) {
      unwatch();
      if (ending.database() == null) {
        database = null;
      }
      throw failed;
    }
    watch = null;
    long bytes = ending.heldBytes() + (guard == null ? 0 : guard.heldBytes());
    committingBytes += bytes;
    boolean selects = ending.database() != database;
    return submit(job)
        .thenApply(reply -> {
          committingBytes -= bytes;
          if (selects && !reply.equals(Reply.NIL_ARRAY)) {
            database = reply.isError() ? null : ending.database();
          }
          if (guard != null) {
            guard.end();
          }
          return reply;
        });
  }

  QueuedTransaction inTransaction(String command) {
    if (transaction == null) {
      throw new Refusal("ERR " + command + " without MULTI");
    }
    return transaction;
  }

  void discard() {
    transaction = null;
    unwatch();
  }

  CompletableFuture<Reply> watch(List<String> keys) {
    if (transaction != null) {
      throw new Refusal("ERR WATCH inside MULTI is not allowed");
    } else if (watch == null) {
      watch = keyspace().newWatch();
    }
    return submit(watch.add(this, database().stored(keys)));
  }

  void unwatch() {
    if (watch != null) {
      watch.end();
      watch = null;
    }
  }

  /** A failure leaves the former login. */
  CompletableFuture<Void> logIn(String token) {
    return logins
        .enter(token)
        .thenAccept(entry -> {
          logOut();
          login = entry;
          if (closed) {
            logOut();
          }
        });
  }

  private void logOut() {
    pipeline = null;
    if (login != null) {
      logins.leave(login);
      login = null;
    }
  }

  void reset() {
    discard();
    logOut();
    database = shared.settings().databases().first();
    resp3 = false;
    name = null;
  }

  void close() {
    closed = true;
    reset();
  }
}
