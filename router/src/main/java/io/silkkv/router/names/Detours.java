package io.silkkv.router.names;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Overrides the addresses at which this class loader's connections reach nodes. Only the test kit
 * sets any, by reflection. Each of its nodes has its own class loader and its own ports at a proxy,
 * which thus knows who opens a connection. Thread-safe.
 */
public final class Detours {
  /** Bounded by the clusters that run. */
  private static final Map<String, String> BY_ADVERTISED = new ConcurrentHashMap<>();

  private Detours() {}

  /**
   * For the channels and connections that are made from now on. Keys and values are {@code
   * host:port}.
   */
  public static void add(Map<String, String> byAdvertised) {
    BY_ADVERTISED.putAll(byAdvertised);
  }

  /** Takes back what {@link #add} was given. */
  public static void remove(Map<String, String> byAdvertised) {
    byAdvertised.forEach(BY_ADVERTISED::remove);
  }

  /** Where to connect for an advertised {@code host:port}. */
  public static String of(String advertised) {
    return BY_ADVERTISED.getOrDefault(advertised, advertised);
  }
}
