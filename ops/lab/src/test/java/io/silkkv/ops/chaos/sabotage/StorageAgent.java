package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;

import java.lang.instrument.Instrumentation;
import java.util.UUID;
import net.bytebuddy.asm.Advice;

/**
 * Puts a bug into a node's handling of disks, backups or ingests, as {@link SabotageAgent} does.
 */
public final class StorageAgent {
  private StorageAgent() {}

  /** Called by the JVM; the argument names the bug. */
  public static void premain(String bug, Instrumentation instrumentation) {
    switch (bug) {
      case "full-disk-is-fatal" ->
          SabotageAgent.change(
              instrumentation,
              "io.silkkv.engine.volume.DiskSpace",
              named("isCauseOf"),
              SabotageAgent.Skipped.class);
      case "wiped-node-keeps-its-id" ->
          SabotageAgent.change(
              instrumentation,
              "io.silkkv.node.platform.storage.NodeIdentity",
              named("ofNewPeer"),
              SamePeer.class);
      case "backup-past-its-cut" ->
          SabotageAgent.change(
              instrumentation,
              "io.silkkv.node.serve.backup.ShardImage",
              named("sequence"),
              LaterSequence.class);
      case "missing-table-ignored" ->
          SabotageAgent.change(
              instrumentation,
              "io.silkkv.raftsm.apply.IngestApplier",
              named("needsTable"),
              SabotageAgent.Skipped.class);
      default -> throw new IllegalArgumentException(bug);
    }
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
