package io.silkkv.ops;

import picocli.CommandLine.Option;

/** The option of commands whose calls give way to other clients by default. */
final class Priority {
  @Option(
      names = "--foreground",
      description = "Make foreground calls: faster, at the cost of other clients' latency.")
  private boolean foreground;

  boolean isBackground() {
    return !foreground;
  }
}
