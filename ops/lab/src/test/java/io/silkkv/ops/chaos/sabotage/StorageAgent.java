package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.silkkv.node.storage.Identity;
import java.lang.instrument.Instrumentation;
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
              "io.silkkv.engine.volume.TableRoom",
              named("isCauseOf"),
              SabotageAgent.Skipped.class);
      case "wiped-node-keeps-its-id" ->
          SabotageAgent.change(
              instrumentation,
              "io.silkkv.node.storage.Identity",
              named("ofNewPeer"),
              AlwaysFounds.class);
      case "backup-past-its-cut" ->
          SabotageAgent.change(
              instrumentation,
              "io.silkkv.node.backup.Image",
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

  /** Each empty directory is taken for that of a founder. */
  public static final class AlwaysFounds {
    private AlwaysFounds() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) Identity identity) {
      identity = new Identity(identity.clusterId(), identity.nodeId(), identity.nodeId());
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
