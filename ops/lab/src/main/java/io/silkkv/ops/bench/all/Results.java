package io.silkkv.ops.bench.all;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.local.LocalCluster;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What was measured, in a directory.
 *
 * <pre>
 * SECTION/run.json      a {@link Run}
 * SECTION/report.json   what the command's --json wrote; absent when it failed early
 * SECTION.old/          the run before
 * </pre>
 */
public record Results(Path directory) {
  private static final Gson GSON = new Gson();

  /**
   * @param words what followed {@code silkkv bench}
   * @param finished whether the command measured all that it was to
   */
  record Run(List<String> words, String started, MachineFacts machine, boolean finished) {

    Run asFinished() {
      return new Run(words, started, machine, true);
    }
  }

  /** Sets the section's last run aside. */
  void begin(Section section, Run run) throws IOException {
    Path own = directory.resolve(section.label());
    if (Files.exists(runFile(section))) {
      Path old = directory.resolve(section.label() + ".old");
      LocalCluster.deleteTree(old);
      Files.move(own, old);
    }
    Files.createDirectories(own);
    save(section, run);
  }

  void save(Section section, Run run) throws IOException {
    Files.writeString(runFile(section), GSON.toJson(run) + "\n");
  }

  Optional<Run> run(Section section) {
    return Optional.of(runFile(section)).filter(Files::exists).map(file -> read(file, Run.class));
  }

  Optional<Path> report(Section section) {
    return Optional.of(reportFile(section)).filter(Files::exists);
  }

  Path reportFile(Section section) {
    return directory.resolve(section.label()).resolve("report.json");
  }

  private Path runFile(Section section) {
    return reportFile(section).resolveSibling("run.json");
  }

  static <T> T read(Path file, Class<T> type) {
    try {
      T read = GSON.fromJson(Files.readString(file), type);
      if (read == null) {
        throw new EOFException("it is empty");
      }
      return read;
    } catch (IOException | JsonParseException broken) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          file + " cannot be read (" + broken.getMessage() + "); measure it again with --only",
          broken);
    }
  }
}
