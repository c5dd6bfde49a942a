package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.silkkv.ops.chaos.sabotage.SabotageAgent.Change;
import java.lang.instrument.Instrumentation;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import net.bytebuddy.asm.Advice;

/**
 * Puts a bug into a node's handling of disks, backups or ingests, as {@link SabotageAgent} does.
 */
public final class StorageAgent {
  static final Map<String, List<Change>> BUGS =
      Map.of(
          "full-disk-is-fatal",
          List.of(
              new Change(
                  "io.silkkv.engine.volume.DiskSpace",
                  named("isCauseOf"),
                  SabotageAgent.Skipped.class)),
          "wiped-node-keeps-its-id",
          List.of(
              new Change(
                  "io.silkkv.node.platform.storage.NodeIdentity",
                  named("ofNewPeer"),
                  SamePeer.class)),
          "backup-past-its-cut",
          List.of(
              new Change(
                  "io.silkkv.node.serve.backup.ShardImage",
                  named("sequence"),
                  LaterSequence.class)),
          "missing-table-ignored",
          List.of(
              new Change(
                  "io.silkkv.raftsm.apply.IngestApplier",
                  named("needsTable"),
                  SabotageAgent.Skipped.class)));

  private StorageAgent() {}

  /** Called by the JVM; the argument names the bug. */
  public static void premain(String bug, Instrumentation instrumentation) {
    BUGS.get(bug).forEach(change -> change.install(instrumentation));
  }

  /** All directories with which a node joins get the same peer id. */
  public static final class SamePeer {
    private SamePeer() {}

    // What is assigned becomes the method's argument.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 2, readOnly = false) UUID random) {
      random = new UUID(0, 0);
    }
  }

  /** An image also has the writes between its cut and its export. */
  public static final class LaterSequence {
    private LaterSequence() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) long sequence) {
      sequence += 1_000;
    }
  }
}
