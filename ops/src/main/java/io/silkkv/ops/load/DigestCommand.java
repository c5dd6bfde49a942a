package io.silkkv.ops.load;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.PriorityOption;
import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code silkkv digest}: one hash of all keys and values of a cluster or a file. */
@Command(
    name = "digest",
    description =
        "Prints count and SHA-256 of all keys and values, of the cluster or of a load file.",
    mixinStandardHelpOptions = true)
public final class DigestCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 30;
  private static final int PAGE_BYTES = 1 << 20;

  private final Console console;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();
  @Mixin private PriorityOption priority = new PriorityOption();
  @Mixin private LoadFileOptions fileOptions = new LoadFileOptions();

  @Option(
      names = "--of-file",
      paramLabel = "FILE",
      description = "Of this load file; of several lines with the same key the last counts.")
  private @Nullable Path file;

  public DigestCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    RecordDigest digest = file == null ? ofCluster() : ofFile(file);
    console.out().println("count=" + digest.count() + " sha256=" + digest.hex());
    return ExitCode.OK;
  }

  private RecordDigest ofFile(Path loadFile) {
    try (LoadReader reader = fileOptions.open(loadFile, console)) {
      return FileDigest.of(
          loadFile, reader, fileOptions.skipUnreadable(), console.temporaryDirectory());
    } catch (IOException e) {
      throw UserFiles.unreadable("load file", loadFile, e);
    }
  }

  private RecordDigest ofCluster() {
    RecordDigest digest = new RecordDigest();
    try (KvClient client = cluster.connect(DEADLINE_SECONDS, priority.isBackground());
        KvScan scan = client.scan(ScanOptions.all().pageBytes(PAGE_BYTES))) {
      while (scan.hasNext()) {
        KvEntry entry = scan.next();
        digest.add(entry.key(), entry.value());
      }
    }
    return digest;
  }
}
