package io.silkkv.resp;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A child process that runs one script at a time. Inside the gateway, nothing could stop a pattern
 * match that takes hours, refuse one huge allocation, or survive an overflow of the C stack.
 *
 * <p>One thread at a time uses it, and blocks. Any thread may call {@link #tick} and {@link #kill}.
 */
final class LuaProcess {
  static final int TICK_MILLIS = 100;
  static final int SCRIPT_MILLIS = 2000;

  /** The most that a process takes. The launcher counts on it, in {@code flags.bash}. */
  static final int MEMORY_MIB = 5 * (LuaMain.MEMORY_BYTES >> 20);

  private static final int START_MILLIS = 30_000;
  private static final int IDLE = -1;

  /**
   * Linux enforces the data limit, in KiB, on allocations that are too sudden for {@code
   * memory.lua}; it leaves memory for the JVM and for garbage. If the machine runs out of memory,
   * the kernel picks this process first. Ctrl-C is ignored because the gateway still drains then.
   */
  private static final String SHELL =
      """
      { ulimit -c 0; ulimit -d %s; echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
      trap '' INT TERM
      exec "$@"
      """
          .replace("%s", Integer.toString(MEMORY_MIB << 10));

  private static final List<String> JVM_FLAGS =
      List.of(
          "-Xmx24m",
          "-Xss4m",
          "-Xrs",
          "-Xlog:disable",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:CICompilerCount=1",
          "-XX:-UsePerfData",
          "-XX:+DisplayVMOutputToStderr",
          "-XX:+SuppressFatalErrorMessage",
          "-XX:-CreateCoredumpOnCrash");

  private final Process process;
  private final LuaPipe pipe;

  /** Counting ticks instead of time keeps a pause of the gateway from failing a script. */
  private final AtomicInteger ticksLeft = new AtomicInteger(IDLE);

  private LuaProcess(Process process) {
    this.process = process;
    this.pipe = new LuaPipe(process.getInputStream(), process.getOutputStream());
  }

  /**
   * Returns when the process is ready.
   *
   * @param temporary where the native library is unpacked, until it is loaded
   * @param launched gets the process at once, and must call {@link #tick} from then on
   */
  static LuaProcess start(Path temporary, Consumer<LuaProcess> launched) throws IOException {
    // The loader's own choice is a predictable path, where another user could put a library.
    Path dir = Files.createTempDirectory(temporary.toAbsolutePath(), "silkkv-lua");
    try {
      Path errors = dir.resolve("errors");
      var lua = new LuaProcess(command(dir).redirectError(errors.toFile()).start());
      lua.ticksLeft.set(START_MILLIS / TICK_MILLIS);
      launched.accept(lua);
      try {
        lua.pipe.receive(false);
      } catch (IOException | ScriptAborted ended) {
        throw new IOException(
            "exit code " + lua.end() + ": " + Bytes.text(Files.readAllBytes(errors)), ended);
      }
      lua.ticksLeft.set(IDLE);
      return lua;
    } finally {
      try (Stream<Path> files = Files.walk(dir)) {
        files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
      }
    }
  }

  private static ProcessBuilder command(Path dir) {
    List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", SHELL, "sh"));
    words.add(System.getProperty("java.home") + "/bin/java");
    words.addAll(JVM_FLAGS);
    words.add("--enable-native-access=ALL-UNNAMED");
    words.addAll(List.of("-Djava.io.tmpdir=" + dir, "-Duser.home=" + dir, LuaMain.class.getName()));
    var command = new ProcessBuilder(words).directory(dir.toFile());
    // The gateway's environment may hold a token. The JVM needs the locale to decode file names.
    Map<String, String> environment = command.environment();
    environment.keySet().retainAll(Set.of("LANG", "LC_ALL", "LC_CTYPE", "LD_LIBRARY_PATH"));
    environment.put(
        "CLASSPATH",
        Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator, -1))
            .map(entry -> new File(entry).getAbsolutePath())
            .collect(Collectors.joining(File.pathSeparator)));
    return command;
  }

  /**
   * Returns the result or the syntax error. After an exception, the process has ended.
   *
   * @param request as {@link LuaPipe} describes it
   * @param commands answers {@code redis.call}
   */
  LuaPipe.Message run(Reply request, boolean resp3, Function<Args, Reply> commands) {
    // The first tick may come at once.
    ticksLeft.set(SCRIPT_MILLIS / TICK_MILLIS + 1);
    try {
      return converse(request, resp3, commands);
    } catch (IOException ended) {
      throw new ScriptAborted(violation(end()));
    } catch (RuntimeException | Error halfway) {
      end();
      throw halfway;
    } finally {
      if (ticksLeft.getAndSet(IDLE) == 0) {
        // The script may have finished just in time, but the signal is on its way.
        end();
      }
    }
  }

  private LuaPipe.Message converse(Reply request, boolean resp3, Function<Args, Reply> commands)
      throws IOException {
    pipe.send(request);
    while (true) {
      LuaPipe.Message message = pipe.receive(resp3);
      if (message.tag() == LuaPipe.COMMAND) {
        List<Reply> words = ((Reply.Aggregate) message.value()).elements();
        pipe.send(commands.apply(new Args(words.stream().map(LuaProcess::text).toList())));
      } else if (message.tag() == LuaPipe.HASH) {
        pipe.send(Reply.bulk(Script.sha1(text(message.value()))));
      } else {
        return message;
      }
    }
  }

  private static String text(Reply bulk) {
    return ((Reply.Bulk) bulk).text();
  }

  private String violation(int exitCode) {
    if (exitCode == LuaMain.OUT_OF_MEMORY) {
      return "used over " + (LuaMain.MEMORY_BYTES >> 20) + " MiB of memory";
    }
    return ticksLeft.get() == 0
        ? "ran for over " + SCRIPT_MILLIS + " ms"
        : "ended its Lua process with exit code " + exitCode;
  }

  /** To be called every {@link #TICK_MILLIS}. Kills the process when its script's time is up. */
  void tick() {
    if (ticksLeft.getAndUpdate(left -> left > 0 ? left - 1 : left) == 1) {
      kill();
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Does not block, as {@link Process#destroyForcibly} would while it closes the streams. */
  void kill() {
    process.toHandle().destroyForcibly();
  }

  private int end() {
    return process.destroyForcibly().onExit().join().exitValue();
  }
}
