package io.silkkv.ops;

import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;
import io.silkkv.client.KvException;
import io.silkkv.engine.tools.NativeLibraryException;
import io.silkkv.node.platform.ReleaseVersion;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.fault.UncaughtErrors;
import io.silkkv.node.platform.log.StandardStreams;
import io.silkkv.ops.access.AuthCommand;
import io.silkkv.ops.access.RoleCommand;
import io.silkkv.ops.access.TokenCommand;
import io.silkkv.ops.access.UserCommand;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.admin.FailedCalls;
import io.silkkv.ops.admin.OptionsCommand;
import io.silkkv.ops.backup.BackupCommand;
import io.silkkv.ops.backup.RestoreCommand;
import io.silkkv.ops.backup.SilenceCommand;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.CommandSet;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.certs.CertsCommand;
import io.silkkv.ops.engine.EngineCommand;
import io.silkkv.ops.kv.KvCommand;
import io.silkkv.ops.kv.LockCommand;
import io.silkkv.ops.load.DigestCommand;
import io.silkkv.ops.load.LoadCommand;
import io.silkkv.ops.local.ClassArchiveCommand;
import io.silkkv.ops.local.DemoCommand;
import io.silkkv.ops.local.UpCommand;
import io.silkkv.ops.placement.DrainCommand;
import io.silkkv.ops.placement.PlacementCommand;
import io.silkkv.ops.placement.SettingsCommand;
import io.silkkv.ops.placement.ShardCommand;
import io.silkkv.ops.recover.ReaddressCommand;
import io.silkkv.ops.recover.RecoverCommand;
import io.silkkv.ops.server.NodeCommand;
import io.silkkv.ops.server.RespCommand;
import io.silkkv.ops.server.VolumeCommand;
import io.silkkv.ops.status.EventsCommand;
import io.silkkv.ops.status.StatusCommand;
import io.silkkv.ops.why.SlowCommand;
import io.silkkv.ops.why.WhyCommand;
import io.silkkv.router.SuppressForbidden;
import io.silkkv.router.tls.CredentialFileException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;

/** The main class of the command line, which {@code bin/silkkv} starts. */
@Command(
    name = "silkkv",
    description = "A sharded, Raft-replicated key-value store.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Exit codes: 0 done, 1 not found or different, 2 bad input, 3 the cluster does not answer,",
      "70 fault, 75 address, directory or lock in use, 77 certificate, token or permission refused."
    })
public final class OpsMain {
  /** Held, because the JDK forgets the level of a logger that nobody holds. */
  private static final Logger GRPC_LOG = Logger.getLogger("io.grpc");

  /**
   * Held like {@link #GRPC_LOG}. Its warning is the only sign that a client's event loop has ended.
   */
  private static final Logger LOOP_LOG =
      Logger.getLogger("io.grpc.netty.shaded.io.netty.util.concurrent.SingleThreadEventExecutor");

  private OpsMain() {}

  public static void main(String[] args) {
    WaitingLauncher.exitWithLauncher();
    // It logs a stack trace for each attempt to connect; commands repeat those and report the end.
    GRPC_LOG.setLevel(Level.SEVERE);
    if (args.length > 0 && args[0].equals("resp")) {
      serve();
    } else {
      // Netty would start Logback, which takes a seventh of a short command's time.
      InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
      LOOP_LOG.setLevel(Level.WARNING);
    }
    Console console = console();
    int exitCode;
    try {
      exitCode = run(console, ProcessArguments.recover(args, Path.of("/proc/self/cmdline")));
    } catch (OpsException | Error e) {
      exitCode = report(console, e);
    }
    StandardStreams.finish();
    System.exit(WaitingLauncher.encode(exitCode));
  }

  /** As in a node, no thread waits for the log, and none fails unnoticed. */
  private static void serve() {
    StandardStreams.detach();
    StandardStreams.guardJvm();
    new UncaughtErrors(new FaultHandler("gateway", StandardStreams::halt)).watchProcess();
  }

  /** Runs one command and returns its exit code. */
  public static int run(Console console, String... args) {
    if (args.length == 0) {
      commandLine(console).usage(console.err());
      return ExitCode.BAD_INPUT;
    }
    // The models of all commands cost more CPU than most commands do.
    if (args[0].equals("kv") && args.length > 1) {
      CommandLine kv = KvCommand.commandLine(console, args[1]::equals);
      if (!kv.getSubcommands().isEmpty()) {
        return runSubcommand(console, only(console, "kv", kv), args);
      }
    }
    return runCommand(console, args);
  }

  private static int runCommand(Console console, String[] args) {
    return commandsFor(args[0], console).execute(args);
  }

  /**
   * No more commands than the named one needs. That saves time, and a worker of the benchmarks runs
   * with a peer's older protobuf, on which our messages cannot even be loaded.
   */
  private static CommandLine commandsFor(String name, Console console) {
    Supplier<Object> named = standalone(console).get(name);
    if (named != null) {
      return only(console, name, named.get());
    }
    CommandLine added = new CommandLine(new OpsMain());
    ServiceLoader.load(CommandSet.class).forEach(set -> set.addTo(added, console));
    return added.getSubcommands().containsKey(name)
        ? configure(added, console)
        : commandLine(console);
  }

  /** An unknown option needs the other subcommands after all, because one of them may have it. */
  private static int runSubcommand(Console console, CommandLine one, String[] args) {
    IParameterExceptionHandler usual = one.getParameterExceptionHandler();
    one.setParameterExceptionHandler((failure, given) ->
        failure.getCommandLine().getUnmatchedArguments().isEmpty()
            ? usual.handleParseException(failure, given)
            : runCommand(console, args));
    return one.execute(args);
  }

  private static CommandLine only(Console console, String name, Object command) {
    return configure(new CommandLine(new OpsMain()).addSubcommand(name, command), console);
  }

  /** The commands that need no other, by name and in the order of the help. */
  private static Map<String, Supplier<Object>> standalone(Console console) {
    Map<String, Supplier<Object>> all = new LinkedHashMap<>();
    all.put("up", () -> new UpCommand(console));
    all.put("node", () -> new NodeCommand());
    all.put("resp", () -> new RespCommand(console));
    all.put("kv", () -> KvCommand.commandLine(console));
    all.put("lock", () -> new LockCommand(console));
    all.put("status", () -> new StatusCommand(console));
    all.put("events", () -> new EventsCommand(console));
    all.put("why", () -> new WhyCommand(console, localClock()));
    all.put("slow", () -> new SlowCommand(console, localClock()));
    all.put("options", () -> new OptionsCommand(console));
    all.put("shard", () -> ShardCommand.commandLine(console));
    all.put("settings", () -> new SettingsCommand(console));
    all.put("placement", () -> PlacementCommand.commandLine(console));
    all.put("drain", () -> new DrainCommand(console));
    all.put("load", () -> new LoadCommand(console, localClock()));
    all.put("digest", () -> new DigestCommand(console));
    all.put("recover", () -> new RecoverCommand(console));
    all.put("readdress", () -> new ReaddressCommand(console));
    all.put("restore", () -> new RestoreCommand(console, localClock()));
    all.put(
        "backup",
        () ->
            BackupCommand.commandLine(console, localClock())
                .addSubcommand(new SilenceCommand(console)));
    all.put("certs", () -> new CertsCommand(console, Clock.systemUTC()));
    all.put("user", () -> new UserCommand(console));
    all.put("role", () -> new RoleCommand(console));
    all.put("token", () -> new TokenCommand(console));
    all.put("auth", () -> new AuthCommand(console));
    all.put("demo", () -> new DemoCommand(console));
    all.put("engine", () -> EngineCommand.commandLine(console));
    all.put("volume", () -> VolumeCommand.commandLine(console));
    return all;
  }

  /** All commands of this installation. */
  public static CommandLine commandLine(Console console) {
    CommandLine commands = new CommandLine(new OpsMain());
    standalone(console).forEach((name, command) -> commands.addSubcommand(name, command.get()));
    commands.addSubcommand(new ClassArchiveCommand(console));
    ServiceLoader.load(CommandSet.class).forEach(set -> set.addTo(commands, console));
    commands.addSubcommand(new CompletionCommand(commands));
    commands.addSubcommand(new HelpCommand(commands));
    return configure(commands, console);
  }

  /** Settings reach only the subcommands that are there already. */
  private static CommandLine configure(CommandLine commands, Console console) {
    commands.getCommandSpec().version("SilkKV " + ReleaseVersion.RUNNING);
    commands.setOut(new PrintWriter(console.out(), true, StandardCharsets.UTF_8));
    commands.setErr(new PrintWriter(console.err(), true, StandardCharsets.UTF_8));
    takeBytesAsTyped(commands);
    Units.takeWholeNumbers(commands);
    commands.setExecutionStrategy(parsed -> {
      KvCommand.refuseHelpAsValue(parsed);
      for (CommandLine command : parsed.asCommandLineList()) {
        ConnectionOptions.supply(command.getCommandSpec(), console.environment());
      }
      return new CommandLine.RunLast().execute(parsed);
    });
    commands.setExecutionExceptionHandler(
        (failure, command, parsed) -> report(console, explain(failure, command)));
    return commands;
  }

  private static Exception explain(Exception failure, CommandLine command) {
    if (failure instanceof KvException call) {
      return ConnectionOptions.explain(call, command);
    }
    if (failure instanceof StatusRuntimeException call) {
      return FailedCalls.explain(call);
    }
    return failure instanceof CredentialFileException || failure instanceof NativeLibraryException
        ? new OpsException(ExitCode.BAD_INPUT, String.valueOf(failure.getMessage()), failure)
        : failure;
  }

  private static void takeBytesAsTyped(CommandLine commands) {
    commands.setExpandAtFiles(false);
    commands.registerConverter(DataArgument.class, DataArgument::new);
    commands.registerConverter(Path.class, UserFiles::path);
    // Split keys are strings in which \xNN is a byte.
    commands.registerConverter(String.class, ByteText::printable);
    IParameterExceptionHandler usual = commands.getParameterExceptionHandler();
    commands.setParameterExceptionHandler((failure, args) -> {
      String suggestions = Suggestions.after(failure.getCommandLine());
      if (!suggestions.isEmpty()) {
        commands.getErr().print(suggestions);
        commands.getErr().flush();
        return ExitCode.BAD_INPUT;
      }
      String shown = ByteText.printable(String.valueOf(failure.getMessage()));
      int exitCode =
          usual.handleParseException(
              shown.equals(failure.getMessage())
                  ? failure
                  : new ParameterException(failure.getCommandLine(), shown),
              args);
      if (failure instanceof CommandLine.UnmatchedArgumentException unmatched
          && unmatched.isUnknownOption()
          && !failure.getCommandLine().getCommandSpec().positionalParameters().isEmpty()) {
        commands.getErr().println("If it is not meant as an option, write -- before it.");
      }
      return exitCode;
    });
  }

  private static int report(Console console, Throwable failure) {
    if (failure instanceof OpsException expected) {
      console.report(String.valueOf(expected.getMessage()));
      return expected.exitCode();
    }
    failure.printStackTrace(console.err());
    return ExitCode.FAULT;
  }

  @SuppressForbidden(reason = "people type and read times in their own zone")
  private static Clock localClock() {
    return Clock.system(ZoneId.systemDefault());
  }

  /** This process's console; the only place that reads its clock. */
  @SuppressForbidden(reason = "clocks of a process come from here")
  private static Console console() {
    return new Console(
        System.in,
        new PrintStream(System.out, true, StandardCharsets.UTF_8),
        new PrintStream(System.err, true, StandardCharsets.UTF_8),
        new Console.Terminals(
            Boolean.getBoolean("silkkv.terminal.in"),
            Boolean.getBoolean("silkkv.terminal.out"),
            Boolean.getBoolean("silkkv.terminal")),
        System::nanoTime,
        System.getenv());
  }
}
