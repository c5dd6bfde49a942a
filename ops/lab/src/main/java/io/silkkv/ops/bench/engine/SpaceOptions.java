package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code bench space}. */
public final class SpaceOptions {
  @Option(
      names = "--packages",
      paramLabel = "FILE",
      description =
          "A load file, as 'silkkv load' reads it: Debian's package index, made as docs/benchmarks.md"
              + " says, or your own data. Without it that set is left out.")
  private @Nullable Path packages;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "250000",
      description =
          "Keys of the random set; the set of small values has eight times, the overwritten one four"
              + " times as many (default ${DEFAULT-VALUE}).")
  private long keys;

  @Option(
      names = "--device",
      paramLabel = "DIR",
      description = "Where the files are written (default: the directory for temporary files).")
  private @Nullable Path device;

  /**
   * @throws OpsException naming the option that is out of range
   */
  SpacePlan plan() {
    if (keys < 10_000) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--keys is " + keys + ", but must be at least 10000");
    }
    if (packages != null && !Files.isReadable(packages)) {
      throw new OpsException(ExitCode.BAD_INPUT, "--packages: cannot read " + packages);
    }
    return new SpacePlan(
        keys,
        packages,
        device == null ? Path.of(System.getProperty("java.io.tmpdir", "/tmp")) : device);
  }
}
