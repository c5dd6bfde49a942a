package io.silkkv.resp;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Commands that run and manage Lua scripts. */
final class ScriptCommands {
  static final List<RedisCommand> ALL =
      List.of(
          running("eval", ScriptCommands::bySource),
          running("eval_ro", ScriptCommands::bySource),
          running("evalsha", ScriptStore::find),
          running("evalsha_ro", ScriptStore::find),
          RedisCommand.alone("script|load", 3, ScriptCommands::load),
          RedisCommand.alone("script|exists", -3, ScriptCommands::exists),
          RedisCommand.alone("script|flush", -2, ScriptCommands::flush));

  /** Each may cost a read from the cluster. */
  private static final int MAX_ASKED = 256;

  private ScriptCommands() {}

  private static RedisCommand running(
      String name, BiFunction<ScriptStore, String, CompletableFuture<Optional<Script>>> finder) {
    return new RedisCommand(
        name,
        -3,
        new RedisCommand.Prepared((session, args) ->
            prepare(session, args, word -> finder.apply(ScriptStore.of(session), word))));
  }

  private static RedisCommand.OnKeys prepare(
      Session session, Args args, Function<String, CompletableFuture<Optional<Script>>> finder) {
    BiFunction<Draft, Args, Reply> body;
    try {
      var call = new ScriptCall(session, args, finder);
      body = (draft, same) -> call.run(draft);
    } catch (Refusal malformed) {
      // In a transaction, this error is one of the replies of EXEC.
      body = (draft, same) -> Refusal.replyTo(malformed);
    }
    return new RedisCommand.OnKeys(Job.Kind.WRITE, RedisCommand.Keys.COUNTED, body);
  }

  /** Caches the script at once, because clients pipeline {@code EVALSHA} right behind it. */
  private static CompletableFuture<Optional<Script>> bySource(ScriptStore store, String source) {
    Script script = Script.of(source);
    store.cache().add(script);
    return CompletableFuture.completedFuture(Optional.of(script));
  }

  private static CompletableFuture<Reply> load(Session session, Args args) {
    Script script = Script.of(args.get(2));
    ScriptStore store = ScriptStore.of(session);
    return session
        .shared()
        .scripts()
        .execute(session, 0, () -> Scripts.worker().compile(script).value())
        .thenCompose(compiled ->
            compiled.isError()
                ? CompletableFuture.completedFuture(compiled)
                : store.add(script).thenApplyAsync(Reply::bulk, session.shared().loop()));
  }

  private static CompletableFuture<Reply> exists(Session session, Args args) {
    if (args.size() - 2 > MAX_ASKED) {
      throw new Refusal("ERR ask for at most " + MAX_ASKED + " scripts at a time");
    }
    ScriptStore store = ScriptStore.of(session);
    List<Reply> replies = new ArrayList<>();
    // One after another, because each read may bring megabytes.
    CompletableFuture<?> asked = CompletableFuture.completedFuture(true);
    for (String sha : args.from(2)) {
      asked =
          asked
              .thenCompose(earlier -> store.find(sha))
              .thenAccept(script -> replies.add(Reply.of(script.isPresent())));
    }
    return asked.thenApplyAsync(all -> Reply.array(replies), session.shared().loop());
  }

  private static CompletableFuture<Reply> flush(Session session, Args args) {
    if (args.size() > 3
        || (args.size() == 3 && !Set.of("sync", "async").contains(args.option(2)))) {
      throw new Refusal("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
    }
    return ScriptStore.of(session).clear().thenApply(done -> Reply.OK);
  }
}
