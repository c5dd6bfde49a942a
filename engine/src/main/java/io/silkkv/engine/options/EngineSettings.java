package io.silkkv.engine.options;

import io.silkkv.engine.setting.EngineOption;
import java.util.Map;

/**
 * The current options of all engines of a node. A change is validated and applied atomically. Work
 * that starts later, such as a memtable, flush or compaction, uses the new values; running work
 * keeps the old ones. Changes are not persisted. Thread-safe.
 */
public final class EngineSettings {
  /**
   * Options that belong together.
   *
   * @param keeping the same for engines that must keep versions whatever the others do
   */
  private record State(EngineOptions own, EngineOptions keeping) {
    static State of(EngineOptions options) {
      return new State(options, options.toBuilder().set(EngineOption.KEY_VERSIONS, true).build());
    }
  }

  private final Object lock = new Object();

  /** Replaced under the lock. */
  private volatile State state;

  public EngineSettings(EngineOptions options) {
    this.state = State.of(options);
  }

  /** The options of now. */
  public EngineOptions now() {
    return state.own;
  }

  /** The options of now for an engine that keeps versions of keys whatever the others do. */
  public EngineOptions nowKeepingVersions() {
    return state.keeping;
  }

  /**
   * Changes options, all or none.
   *
   * @param values texts by name
   * @return the options from now on
   * @throws IllegalArgumentException naming the options that are unknown, out of range or not live,
   *     or that do not fit each other
   */
  public EngineOptions change(Map<String, String> values) {
    synchronized (lock) {
      EngineOptions before = state.own;
      EngineOptions changed = before.with(values);
      for (EngineOption<?> option : EngineOption.CATALOG.all()) {
        if (!option.isLive() && !changed.get(option).equals(before.get(option))) {
          throw new IllegalArgumentException(
              option
                  + " cannot change while the engine is open: set it in the settings of the node"
                  + " and restart it");
        }
      }
      state = State.of(changed);
      return changed;
    }
  }
}
