package io.silkkv.testkit.internal.network;

import java.io.IOException;

/**
 * Injects network faults between two places: nodes, or {@link #CLIENTS}. Faults stay until {@link
 * #heal} and replace earlier ones between the same places. Thread-safe.
 */
public interface Network {
  /** All clients together. */
  String CLIENTS = "clients";

  /** Nothing arrives any more from one place at another; connections stay open. */
  void cut(String from, String to) throws IOException, InterruptedException;

  /** Takes a node's network away: it reaches nobody and nobody reaches it. */
  void unplug(String node) throws IOException, InterruptedException;

  /** From now on everything arrives again. */
  void heal() throws IOException, InterruptedException;
}
