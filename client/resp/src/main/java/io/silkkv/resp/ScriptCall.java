package io.silkkv.resp;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One {@code EVAL} or {@code EVALSHA}, and the commands that its script calls. It is created on the
 * event loop. Then it runs on one script thread at a time, once for each attempt of its round.
 */
final class ScriptCall {
  private static final int FIRST_KEY = 3;

  /** These use no state of the event loop. */
  private static final Set<String> WITHOUT_KEYS = Set.of("time", "ping", "echo");

  /** Errors of a script that may well work on Redis. */
  private static final Pattern UNSUPPORTED =
      Pattern.compile("nonexistent global|not allowed from script|RESP2 only|named parameters");

  private final Session session;
  private final boolean resp3;
  private final List<String> keys;
  private final Set<String> declared;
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
    this.declared = new HashSet<>(keys);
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
    ScriptWorker worker = Scripts.worker();
    worker.checkRound();
    Scripts scripts = session.around().scripts();
    try {
      LuaPipe.Message result =
          worker.run(script, keys, arguments, resp3, args -> answer(draft, args));
      if (aborted != null) {
        throw aborted;
      } else if (result.tag() == LuaPipe.SYNTAX_ERROR) {
        scripts.cache().remove(script);
      }
      if (result.value() instanceof Reply.Line line
          && line.isError()
          && UNSUPPORTED.matcher(line.text()).find()) {
        scripts.warnOnce(script, line.text());
      }
      return result.value();
    } catch (ScriptAborted halfway) {
      aborted = halfway;
      scripts.warnOnce(script, String.valueOf(halfway.getMessage()));
      throw halfway;
    }
  }

  private Reply answer(Draft draft, Args args) {
    Reply reply = Job.run(same -> execute(draft, args), draft);
    if (reply.size() > Reply.MAX_BYTES) {
      throw new ScriptAborted("read over " + (Reply.MAX_BYTES >> 20) + " MiB with one command");
    } else if (draft.changedBytes() > Reply.MAX_BYTES) {
      throw new ScriptAborted("wrote over " + (Reply.MAX_BYTES >> 20) + " MiB");
    }
    return reply;
  }

  private Reply execute(Draft draft, Args args) {
    Command command = Commands.find(args);
    if (command == null) {
      throw session.around().scripts().onLoop(() -> unsupported(args));
    } else if (!command.accepts(args)) {
      throw new Refusal("ERR Wrong number of args calling Redis command from script");
    } else if (command.action() instanceof Command.OnKeys data) {
      checkAccess(data, args);
      return data.body().apply(draft, args);
    } else if (command.action() instanceof Command.Local local
        && WITHOUT_KEYS.contains(command.name())) {
      return local.body().apply(session, args);
    }
    throw new Refusal("ERR This Redis command is not allowed from script");
  }

  private Refusal unsupported(Args args) {
    session.around().metrics().unsupported(args);
    return new Refusal("ERR Unknown Redis command called from script");
  }

  private void checkAccess(Command.OnKeys data, Args args) {
    if (readOnly && data.kind() != Job.Kind.READ) {
      throw new Refusal("ERR Write commands are not allowed from read-only scripts.");
    }
    for (String key : data.keys().of(args)) {
      if (!declared.contains(key)) {
        // Redis would run all of this script, so no part may commit. The process can stay.
        String shown = args.shown(args.words().indexOf(key));
        aborted = new ScriptAborted("used the undeclared key '" + shown + "'", "pass it in KEYS");
        throw new Refusal("ERR undeclared key");
      }
    }
  }
}
