package io.silkkv.resp;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The scripts that were used last, by their SHA-1. Thread-safe: its monitor guards all fields. */
final class ScriptCache {
  static final int MAX_BYTES = 16 << 20;

  private static final int MAX_LOOKUPS = 32;

  /** About the heap of an entry, without its source. */
  private static final int ENTRY_BYTES = 256;

  private final Map<String, Script> scripts = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<Object, CompletableFuture<Optional<Script>>> lookups = new HashMap<>();
  private int bytes;

  /** Callers with equal keys share one read. Beyond {@link #MAX_LOOKUPS}, nothing is found. */
  synchronized CompletableFuture<Optional<Script>> lookUp(
      Object key, Supplier<CompletableFuture<Optional<Script>>> read) {
    lookups.values().removeIf(CompletableFuture::isDone);
    return lookups.size() < MAX_LOOKUPS
        ? lookups.computeIfAbsent(key, same -> read.get())
        : lookups.getOrDefault(key, CompletableFuture.completedFuture(Optional.empty()));
  }

  synchronized @Nullable Script get(String sha) {
    return scripts.get(sha);
  }

  synchronized void add(Script script) {
    bytes += size(script) - size(scripts.put(script.sha(), script));
    while (bytes > MAX_BYTES) {
      remove(scripts.values().iterator().next());
    }
  }

  synchronized void remove(Script script) {
    bytes -= size(scripts.remove(script.sha()));
  }

  synchronized void clear() {
    scripts.clear();
    bytes = 0;
  }

  private static int size(@Nullable Script script) {
    return script == null ? 0 : ENTRY_BYTES + script.source().length();
  }
}
