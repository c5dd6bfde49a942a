package io.silkkv.ops.kv;

import io.silkkv.client.CommitResult;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.WriteResult;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The conditions of a command's batch, with the messages for their failures. */
final class Conditions {
  private final KvBatch batch;
  private final List<String> failures = new ArrayList<>();

  /** The options of {@code put} and {@code del}, which test the command's own key. */
  static final class Options {
    @Option(names = "--if-absent", description = "Only if there is no such key; else exit code 1.")
    private boolean absent;

    @Option(names = "--if-present", description = "Only if there is such a key.")
    private boolean present;

    @Option(
        names = "--if-version",
        paramLabel = "N",
        description = "Only if the key has this version; an absent key has 0.")
    private @Nullable DataArgument version;

    @Option(
        names = "--if-value",
        paramLabel = "VALUE",
        description = "Only if the key has this value.")
    private @Nullable DataArgument value;

    @Option(
        names = "--if-held",
        description = "Only while the surrounding 'silkkv lock' has its lock.")
    private boolean held;

    boolean any() {
      return absent || present || version != null || value != null || held;
    }

    /** Sends a batch on these conditions; returns its version. */
    long send(KvClient client, KvBatch batch, DataArgument key, boolean hex, Console console) {
      if (absent && (present || version != null || value != null)) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "--if-absent and a condition that needs the key never hold together");
      }
      Conditions conditions = new Conditions(batch);
      if (absent) {
        conditions.absent(key, hex);
      }
      if (present) {
        conditions.present(key, hex);
      }
      if (version != null) {
        conditions.version(key, version, hex);
      }
      if (value != null) {
        conditions.value(key, value, hex);
      }
      if (held) {
        conditions.held(console.environment());
      }
      WriteResult result = client.write(batch);
      if (!result.applied()) {
        throw conditions.failed(result.failedCondition(), result.foundVersion());
      }
      return result.version();
    }
  }

  Conditions(KvBatch batch) {
    this.batch = batch;
  }

  void absent(DataArgument key, boolean hex) {
    batch.ifAbsent(key.bytes(hex));
    failures.add(key.typed() + " should be absent");
  }

  void present(DataArgument key, boolean hex) {
    batch.ifPresent(key.bytes(hex));
    failures.add(key.typed() + " should be present");
  }

  void version(DataArgument key, DataArgument version, boolean hex) {
    if (!version.typed().matches("0|[1-9][0-9]{0,17}")) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "'"
              + version.typed()
              + "' is no version: 'kv get --details' shows them, and an absent key has 0");
    }
    batch.ifVersion(key.bytes(hex), Long.parseLong(version.typed()));
    failures.add(key.typed() + " should have version " + version.typed());
  }

  void value(DataArgument key, DataArgument value, boolean hex) {
    batch.ifValue(key.bytes(hex), value.bytes(hex));
    failures.add(key.typed() + " should have the given value");
  }

  void held(Map<String, String> environment) {
    LockOwner.guard(batch, environment);
    failures.add("the lock should still be held");
  }

  /** Commits the batch, and fails unless it is applied. */
  CommitResult commit(KvClient client) {
    CommitResult result = client.commit(batch);
    if (!result.applied()) {
      throw failed(result.failedCondition(), result.foundVersion());
    }
    return result;
  }

  private OpsException failed(int condition, long foundVersion) {
    return new OpsException(
        ExitCode.NOT_FOUND,
        "nothing was changed: "
            + failures.get(condition)
            + (foundVersion == 0
                ? " (there is no such key)"
                : " (found version " + foundVersion + ")"));
  }
}
