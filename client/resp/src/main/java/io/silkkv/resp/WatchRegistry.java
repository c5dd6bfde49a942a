package io.silkkv.resp;

import io.silkkv.router.Limits;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The keys that connections {@code WATCH}. Versions show changes by anybody. An absent key has no
 * version, so the writes of this client are reported too. Confined to the event loop.
 */
final class WatchRegistry {
  /** Bounded by the connections. */
  private final Map<String, Set<Watch>> ofAbsentKeys = new HashMap<>();

  void changed(String key) {
    ofAbsentKeys.getOrDefault(key, Set.of()).forEach(watch -> watch.broken = true);
  }

  /** The keys of one connection, from its first {@code WATCH} to the end of its transaction. */
  final class Watch {
    private final Set<String> keys = new LinkedHashSet<>();
    private final Map<String, Long> versions = new HashMap<>();
    private long bytes;
    private boolean broken;
    private boolean ended;

    Set<String> keys() {
      return keys;
    }

    long heldBytes() {
      return bytes;
    }

    /** The job that reads the versions of more stored keys. */
    Job add(Object connection, Collection<String> more) {
      Set<String> added = new LinkedHashSet<>(more);
      added.removeAll(keys);
      if (keys.size() + added.size() > Limits.TRANSACTION_KEYS) {
        broken = true;
        throw Refusal.tooManyKeys();
      }
      keys.addAll(added);
      added.forEach(key -> bytes += 4L * Args.WORD_BYTES + key.length());
      Map<String, Long> seen = new HashMap<>();
      Job job =
          new Job(
              connection,
              Job.Kind.WATCH,
              added,
              0,
              draft -> {
                added.forEach(key -> seen.put(key, draft.version(key)));
                if (seen.containsValue(Draft.UNVERSIONED)) {
                  throw Refusal.noVersions();
                }
                return Reply.OK;
              });
      var _ =
          job.reply.thenAccept(reply -> {
            broken |= reply.isError();
            seen.forEach(this::remember);
          });
      return job;
    }

    private void remember(String key, long version) {
      versions.put(key, version);
      if (version == Draft.ABSENT && !ended) {
        ofAbsentKeys.computeIfAbsent(key, _ -> new HashSet<>()).add(this);
      }
    }

    boolean holds(Draft draft) {
      return !broken
          && versions.entrySet().stream()
              .allMatch(seen -> draft.version(seen.getKey()) == seen.getValue());
    }

    void end() {
      ended = true;
      for (String key : keys) {
        ofAbsentKeys.computeIfPresent(
            key, (same, all) -> all.remove(this) && all.isEmpty() ? null : all);
      }
    }
  }
}
