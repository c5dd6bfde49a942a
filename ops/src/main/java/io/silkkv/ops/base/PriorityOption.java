package io.silkkv.ops.base;

import picocli.CommandLine.Option;

/** The option of commands whose calls yield to other clients by default. */
public final class PriorityOption {
  @Option(
      names = "--foreground",
      description = "Make foreground calls: faster, at the cost of other clients' latency.")
  private boolean foreground;

  public boolean isBackground() {
    return !foreground;
  }
}
