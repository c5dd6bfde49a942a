package io.silkkv.node.cluster.map;

import io.silkkv.router.AddressChanges;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.MapHistory;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The shard map that this node uses now. Readers take the reference and keep it for the whole call;
 * updates swap it. A map is confirmed once it came from the meta shard: before that (the node only
 * has the map that its configuration would create) no call is served, because the cluster may have
 * been created with another one. Thread-safe.
 */
public final class ShardMapHolder {

  private final Object lock = new Object();
  private final List<Consumer<ShardMap>> listeners = new CopyOnWriteArrayList<>();

  /** One entry per group at most; see {@link #halted}. */
  private final Map<Long, Long> halts = new ConcurrentHashMap<>();

  // Written under the lock; read without it.
  private volatile ShardMap map;
  private volatile ShardMap recorded;
  private volatile MapHistory history;
  private volatile AddressChanges moves = AddressChanges.NONE;
  private volatile @Nullable UUID incarnationId;
  private volatile boolean confirmed;
  private volatile boolean readSinceStart;

  /**
   * @param initial what to start from
   * @param confirmed whether it once came from the meta shard, e.g. because the node kept a copy
   */
  public ShardMapHolder(ShardMap initial, boolean confirmed) {
    this.map = initial;
    this.recorded = initial;
    this.history = confirmed ? MapHistory.NONE.with(initial) : MapHistory.NONE;
    this.incarnationId = confirmed ? initial.incarnationId() : null;
    this.confirmed = confirmed;
  }

  /** With the nodes where they can be reached. */
  public ShardMap map() {
    return map;
  }

  /** Without the {@link #moves}. */
  public ShardMap recorded() {
    return recorded;
  }

  /** What changed between the last confirmed maps. */
  public MapHistory history() {
    return history;
  }

  /** Addresses that this node knows before its map does. */
  public AddressChanges moves() {
    return moves;
  }

  /** Reaches nodes at other addresses, until a map from the meta shard has news of them. */
  public void move(AddressChanges more) {
    synchronized (lock) {
      moves = moves.plus(more).pendingIn(recorded);
      map = moves.shownIn(recorded);
    }
  }

  /**
   * The {@linkplain ShardMap#incarnationId incarnation id} of all maps that this node takes. It is
   * null until the node has one, and then never changes.
   */
  public @Nullable UUID incarnationId() {
    return incarnationId;
  }

  /**
   * Sets the {@link #incarnationId}.
   *
   * @throws IllegalArgumentException when the node has another
   */
  public void belongTo(UUID id) {
    synchronized (lock) {
      if (incarnationId != null && !id.equals(incarnationId)) {
        throw new IllegalArgumentException(
            "the map is of incarnation "
                + id
                + " but this node is of incarnation "
                + incarnationId);
      }
      incarnationId = id;
    }
  }

  /** Whether the map came from the meta shard. */
  public boolean confirmed() {
    return confirmed;
  }

  /** Whether calls may be served by the map: it is confirmed, and not of too old a release. */
  public boolean usable() {
    return confirmed && map.featureLevel() >= FeatureLevel.PREVIOUS;
  }

  /**
   * Whether a map was read from the meta shard since this process started: until then the map may
   * be any number of changes behind.
   */
  public boolean readSinceStart() {
    return readSinceStart;
  }

  /** A group that is led here obeys the withdrawal in a version of the map: it changes no more. */
  public void halted(long group, long version) {
    halts.put(group, version);
  }

  /** The version last given to {@link #halted}; 0 when there is none. */
  public long haltedAt(long group) {
    return halts.getOrDefault(group, 0L);
  }

  /** Called with every map that replaces another or confirms the first, one call at a time. */
  public void onUpdate(Consumer<ShardMap> listener) {
    listeners.add(listener);
  }

  /**
   * Takes a map that was read from the meta shard.
   *
   * @return whether anything changed; an older map than the current confirmed one changes nothing
   * @throws IllegalArgumentException when it is the map of another cluster or incarnation, or from
   *     the other side of a recovery
   */
  public boolean update(ShardMap read) {
    synchronized (lock) {
      if (!read.clusterId().equals(map.clusterId())) {
        throw new IllegalArgumentException(
            "the meta shard holds the map of cluster "
                + read.clusterId()
                + " but this node belongs to cluster "
                + map.clusterId()
                + "; check cluster.id in its configuration");
      }
      belongTo(read.incarnationId());
      if (confirmed && read.recoveries() != map.recoveries()) {
        // With that map, this node would delete what may be the last copy of some writes.
        throw new IllegalArgumentException(
            "the map is of recovery "
                + read.recoveries()
                + " but this node is of recovery "
                + map.recoveries());
      }
      if (confirmed && read.version() <= map.version()) {
        readSinceStart = true;
        return false;
      }

      history = history.with(read);
      recorded = read;
      move(AddressChanges.NONE);
      confirmed = true;
      readSinceStart = true;
      for (Consumer<ShardMap> listener : listeners) {
        listener.accept(map);
      }

      return true;
    }
  }
}
