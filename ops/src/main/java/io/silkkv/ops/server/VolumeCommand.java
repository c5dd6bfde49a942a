package io.silkkv.ops.server;

import io.silkkv.node.boot.VolumeCalibration;
import io.silkkv.node.platform.storage.DataDirectoryException;
import io.silkkv.node.platform.storage.DataVolumes;
import io.silkkv.node.platform.storage.VolumeMeasurement;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Confirmation;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code silkkv volume}: measures a volume for the I/O scheduler's budget, or gives a lost one up.
 */
@Command(
    name = "volume",
    description = "Measures a volume of a stopped node, or gives one up.",
    mixinStandardHelpOptions = true)
public final class VolumeCommand implements Runnable {
  @Spec private @Nullable CommandSpec spec;

  private VolumeCommand() {}

  /** The command with its subcommands. */
  public static CommandLine commandLine(Console console) {
    return new CommandLine(new VolumeCommand())
        .addSubcommand(new Probe(console))
        .addSubcommand(new GiveUp(console));
  }

  @Override
  public void run() {
    CommandLine group = Objects.requireNonNull(spec).commandLine();
    throw new ParameterException(
        group, "name a command: " + String.join(", ", group.getSubcommands().keySet()));
  }

  private static OpsException refusal(DataDirectoryException e) {
    int code =
        e.kind() == DataDirectoryException.Kind.LOCKED ? ExitCode.IN_USE : ExitCode.BAD_INPUT;
    return new OpsException(code, String.valueOf(e.getMessage()), e);
  }

  /** Forgets a dead volume. */
  @Command(
      name = "give-up",
      description = {
        "Lets a stopped node start without one of its node.data-dirs, whose volume is lost. Shards",
        "that had SST files there are fetched from their other replicas."
      },
      mixinStandardHelpOptions = true)
  private static final class GiveUp implements Callable<Integer> {
    private final Console console;

    @Parameters(index = "0", paramLabel = "DIR", description = "The node's data directory.")
    private @Nullable Path directory;

    @Parameters(index = "1", paramLabel = "VOLUME", description = "The lost one of node.data-dirs.")
    private @Nullable Path volume;

    @Mixin private final Confirmation confirmation = new Confirmation();

    GiveUp(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() throws IOException {
      String question = "Give up " + volume + "? Shards without another replica lose their data.";
      try {
        DataVolumes.giveUp(
            Objects.requireNonNull(directory),
            Objects.requireNonNull(volume),
            () -> confirmation.ask(console, question));
      } catch (DataDirectoryException e) {
        throw refusal(e);
      }
      console
          .out()
          .println(
              "gave up "
                  + volume
                  + "; take it out of node.data-dirs, or mount an empty volume there");
      return ExitCode.OK;
    }
  }

  /** Measures again. */
  @Command(
      name = "probe",
      description = {
        "Measures the volume of a stopped node's data directory, as its first start did, and stores",
        "the result there, in the file VOLUME. The node goes by it from its next start on. Takes",
        "three times --millis at most and half a gigabyte of space meanwhile. Nothing else should",
        "use the volume."
      },
      mixinStandardHelpOptions = true)
  private static final class Probe implements Callable<Integer> {
    private static final int MAX_MILLIS = 60_000;

    private final Console console;

    @Parameters(
        paramLabel = "DIR",
        description = "The node's node.data-dir, or one of its node.data-dirs.")
    private @Nullable Path directory;

    @Option(
        names = "--millis",
        paramLabel = "N",
        converter = Units.Millis.class,
        defaultValue = "2000",
        description =
            "How long each of the three parts takes: writes, reads, both (default"
                + " ${DEFAULT-VALUE}).")
    private int millis;

    Probe(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() throws IOException {
      Path root = Objects.requireNonNull(directory);
      if (!Files.isDirectory(root)) {
        throw new OpsException(ExitCode.BAD_INPUT, root + " is not a directory");
      }
      if (millis < 1 || millis > MAX_MILLIS) {
        throw new OpsException(
            ExitCode.BAD_INPUT, "--millis is " + millis + ", but must be 1 to " + MAX_MILLIS);
      }
      VolumeMeasurement found;
      try {
        found = VolumeCalibration.measureOffline(root, millis, console.nanoClock());
      } catch (DataDirectoryException e) {
        throw refusal(e);
      }
      console.out().println("device  " + found.device());
      console.out().println("writes  " + rate(found.writeBytesPerSecond()));
      console.out().println("reads   " + rate(found.readBytesPerSecond()));
      console.out().println("both    " + rate(found.bothBytesPerSecond()));
      console.out().println("iops    " + found.iops());
      console.out().println("stored in " + root.resolve("VOLUME"));
      return ExitCode.OK;
    }

    private static String rate(long bytesPerSecond) {
      return ByteSize.text(bytesPerSecond) + "/s";
    }
  }
}
