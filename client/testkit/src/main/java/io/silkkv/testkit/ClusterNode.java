package io.silkkv.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One node of an {@link EmbeddedSilkKvCluster}. It keeps its data across restarts. Thread-safe. */
final class ClusterNode {
  private final NodeClasses classes;
  private final NodeDirectory directory;
  private final Map<String, String> settings;
  private final Map<String, String> detours;

  // These two are of the latest start. They are written under this monitor.
  private volatile CompletableFuture<String> fault = new CompletableFuture<>();
  private volatile NodeClasses.@Nullable Guest guest;

  /** Guarded by this. */
  private boolean founded;

  /**
   * @param classes shared with no other node of its cluster
   * @param detours where it reaches the advertised addresses
   */
  ClusterNode(
      NodeClasses classes,
      NodeDirectory directory,
      Map<String, String> settings,
      Map<String, String> detours) {
    this.classes = classes;
    this.directory = directory;
    this.settings = settings;
    this.detours = detours;
  }

  NodeDirectory directory() {
    return directory;
  }

  /** Returns when its ports are open. Does nothing if it runs. */
  synchronized void start() throws Exception {
    if (isRunning()) {
      return;
    }
    stop();
    List<String> overrides = new ArrayList<>();
    overrides.add("node.data-dir=" + directory.data());
    overrides.add("cluster.bootstrap=" + !founded);
    settings.forEach((key, value) -> overrides.add(key + "=" + value));
    fault = new CompletableFuture<>();
    classes.addDetours(detours);
    guest = classes.launch(directory.config(), overrides, fault);
    founded = true;
  }

  synchronized void stop() throws Exception {
    NodeClasses.Guest running = guest;
    guest = null;
    if (running != null) {
      running.close();
    }
  }

  boolean isRunning() {
    return guest != null && !fault.isDone();
  }

  /** Why it has stopped itself, to follow a sentence; empty if it has not. */
  String diagnostics() {
    return fault.isDone() ? ": " + fault.join() : "";
  }

  /** Stops it, and deletes its data. */
  synchronized void delete() throws Exception {
    try {
      stop();
      classes.removeDetours(detours);
    } finally {
      directory.delete();
    }
  }
}
