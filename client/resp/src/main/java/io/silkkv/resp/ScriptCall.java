package io.silkkv.resp;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One {@code EVAL} or {@code EVALSHA}, and the commands that its script calls. It is created on the
 * event loop. Then it runs on one script thread at a time, once for each attempt of its round.
 */
final class ScriptCall {
  private static final int FIRST_KEY = 3;

  /** These use no state of the event loop. */
  private static final Set<String> WITHOUT_KEYS = Set.of("time", "ping", "echo");

  /** Clients can send these to the gateway, but only in Redis can a script call them. */
  private static final Set<String> ONLY_IN_REDIS =
      Set.of("select", "scan", "keys", "dbsize", "flushdb", "flushall", "info", "command");

  /** Ends the error of {@code varargs.lua}. */
  private static final String TOO_MANY_PARAMETERS = " named parameters";

  private final Session session;
  private final boolean resp3;
  private final List<String> keys;

  /** Of {@link #keys}. Filled on the script's thread, because they may be many. */
  private final Set<String> declared = new HashSet<>();

  private final List<String> arguments;
  private final CompletableFuture<Optional<Script>> lookup;
  private boolean readOnly;

  /** Remembered, so that isolating the script from its round does not cost its time again. */
  private @Nullable ScriptAborted aborted;

  /**
   * @param finder gets the command's first argument
   */
  ScriptCall(
      Session session, Args args, Function<String, CompletableFuture<Optional<Script>>> finder) {
    long count = args.integer(2);
    if (count > args.size() - FIRST_KEY) {
      throw new Refusal("ERR Number of keys can't be greater than number of args");
    } else if (count < 0) {
      throw new Refusal("ERR Number of keys can't be negative");
    }
    this.session = session;
    this.resp3 = session.resp3;
    this.keys = args.from(FIRST_KEY).subList(0, (int) count);

    this.arguments = args.from(FIRST_KEY + keys.size());
    this.readOnly = args.name().endsWith("_ro");
    this.lookup = finder.apply(args.get(1));
  }

  Reply run(Draft draft) {
    if (aborted != null) {
      throw aborted;
    }
    Script script =
        lookup
            .join()
            .orElseThrow(() -> new Refusal("NOSCRIPT No matching script. Please use EVAL."));
    readOnly |= script.readOnly();
    declared.addAll(keys);
    ScriptWorker worker = Scripts.worker();
    worker.checkRound();
    Scripts scripts = session.shared().scripts();
    try {
      LuaPipe.Message result =
          worker.run(script, keys, arguments, resp3, args -> answer(draft, args));
      if (result.tag() == LuaPipe.ABORTED) {
        throw ScriptAborted.missing(((Reply.Bulk) result.value()).text());
      } else if (aborted != null) {
        throw aborted;
      } else if (result.tag() == LuaPipe.SYNTAX_ERROR) {
        scripts.cache().remove(script);
        checkOwnLimit(script, ((Reply.Line) result.value()).text());
      }
      return result.value();
    } catch (ScriptAborted halfway) {
      ScriptAborted first = Objects.requireNonNullElse(aborted, halfway);
      aborted = first;
      scripts.warnOnce(script, first.logged);
      throw first;
    }
  }

  private void checkOwnLimit(Script script, String syntaxError) {
    if (syntaxError.endsWith(TOO_MANY_PARAMETERS)) {
      session.shared().scripts().warnOnce(script, syntaxError);
      throw Refusal.ownLimit(syntaxError);
    }
  }

  private Reply answer(Draft draft, Args args) {
    Reply reply;
    try {
      reply = execute(draft, args);
    } catch (Refusal refusal) {
      String violation = "met a limit of the gateway in '" + shownName(args) + "'";
      return Refusal.replyTo(
          refusal.isOwnLimit() ? abort(new ScriptAborted(violation, refusal.reason())) : refusal);
    }
    if (reply.size() > Reply.MAX_BYTES) {
      throw new ScriptAborted("read over " + (Reply.MAX_BYTES >> 20) + " MiB with one command");
    } else if (draft.changedBytes() > Reply.MAX_BYTES) {
      throw new ScriptAborted("wrote over " + (Reply.MAX_BYTES >> 20) + " MiB");
    }
    return reply;
  }

  private Reply execute(Draft draft, Args args) {
    RedisCommand command = CommandTable.find(args);
    if (command == null) {
      throw session.shared().onLoop(() -> unsupported(args));
    } else if (!command.accepts(args)) {
      throw new Refusal("ERR Wrong number of args calling Redis command from script");
    } else if (command.action() instanceof RedisCommand.OnKeys data) {
      checkAccess(data, args);
      return data.body().apply(draft, args);
    } else if (command.action() instanceof RedisCommand.Local local
        && WITHOUT_KEYS.contains(command.name())) {
      return local.body().apply(session, args);
    } else if (ONLY_IN_REDIS.contains(args.name())) {
      throw abort(
          ScriptAborted.missing(
              "called '" + shownName(args) + "', which is not allowed from script on the gateway"));
    }
    throw new Refusal("ERR This Redis command is not allowed from script");
  }

  private Refusal unsupported(Args args) {
    session.shared().metrics().unsupported(args);
    return abort(ScriptAborted.unknownCommand(shownName(args)));
  }

  private static String shownName(Args args) {
    return CommandTable.fullName(args.name(), args).replace('|', ' ');
  }

  private void checkAccess(RedisCommand.OnKeys data, Args args) {
    if (readOnly && data.kind() != Job.Kind.READ) {
      throw new Refusal("ERR Write commands are not allowed from read-only scripts.");
    }
    for (String key : data.keys().of(args)) {
      if (!declared.contains(key)) {
        String shown = args.shown(args.words().indexOf(key));
        throw abort(ScriptAborted.undeclared(shown));
      }
    }
  }

  /**
   * Redis would run all of this script, so no part may commit. The script gets an ordinary error
   * and runs to its end, because stopping it would cost its process.
   */
  private Refusal abort(ScriptAborted why) {
    aborted = Objects.requireNonNullElse(aborted, why);
    return new Refusal(String.valueOf(why.getMessage()));
  }
}
