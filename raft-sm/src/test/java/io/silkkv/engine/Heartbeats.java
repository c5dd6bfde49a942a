package io.silkkv.engine;

/** Lets a simulation beat for engines that have no thread to do it. */
public final class Heartbeats {
  private Heartbeats() {}

  public static void beat(EngineResources resources) {
    resources.heartbeat().beat();
  }
}
