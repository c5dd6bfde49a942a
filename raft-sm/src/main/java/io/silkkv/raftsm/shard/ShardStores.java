package io.silkkv.raftsm.shard;

import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.router.Shard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stores of a node, and which groups need them. Two do while a shard is handed over.
 * Thread-safe: claiming and deleting a store exclude each other.
 */
public final class ShardStores implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ShardStores.class);
  private static final Pattern NUMBER = Pattern.compile("[1-9]\\d{0,17}");

  private final StoreSetup setup;
  private final StagedTables staged;
  private final ConcurrentMap<Long, Claimed> stores = new ConcurrentHashMap<>();

  /** Set while the node starts. */
  private volatile LongFunction<@Nullable Shard> shardMap = shardId -> null;

  private record Claimed(ReplicaStore store, int claims) {}

  /** Stores that keep no part of the disk free. */
  public ShardStores(StoreSetup setup) {
    this(setup, () -> Long.MAX_VALUE);
  }

  /**
   * @param space bytes of the disk that staged tables may fill now; must not wait
   */
  public ShardStores(StoreSetup setup, LongSupplier space) {
    this.setup = setup;
    this.staged = new StagedTables(setup.files(), setup.shardsDirectory().resolve("staged"), space);
  }

  public StagedTables staged() {
    return staged;
  }

  public void findShardsIn(LongFunction<@Nullable Shard> map) {
    shardMap = map;
  }

  /** The stores that one group needs. Thread-safe. */
  public final class Claims {
    private final ConcurrentMap<Long, ReplicaStore> own = new ConcurrentHashMap<>();

    /** Never false again. */
    private volatile boolean closed;

    /** Index in the group's log. Written before entries are applied. */
    private volatile long tablesLostUpTo = -1;

    private final AtomicInteger tablesGivenUp = new AtomicInteger();

    private Claims() {}

    /** The store of a shard, open if it has data. It is claimed from now on. */
    public ReplicaStore get(long shardId) {
      ReplicaStore store = own.get(shardId);
      if (store == null) {
        store = own.computeIfAbsent(shardId, ShardStores.this::claim);
        if (closed) {
          release(shardId);
        }
      }
      return store;
    }

    /** Null unless it is claimed; never waits. */
    public @Nullable ReplicaStore find(long shardId) {
      return own.get(shardId);
    }

    /** A shard as the node's map lists it. Its start never changes, but its end may be outdated. */
    public @Nullable Shard mapped(long shardId) {
      return shardMap.apply(shardId);
    }

    public List<ReplicaStore> all() {
      return List.copyOf(own.values());
    }

    /** Never waits. */
    public boolean anyWatched() {
      // Asked after each commit, so it builds no stream.
      for (ReplicaStore store : own.values()) {
        if (store.isWatched()) {
          return true;
        }
      }
      return false;
    }

    public void release(long shardId) {
      if (own.remove(shardId) != null) {
        stores.computeIfPresent(
            shardId, (id, known) -> new Claimed(known.store(), known.claims() - 1));
      }
    }

    /** Releases all, and also what a transfer that is still ending claims later. */
    public void close() {
      closed = true;
      own.keySet().forEach(this::release);
    }

    /**
     * Offers a store an ingest, with its staged table.
     *
     * @param logIndex of the entry in the group's log
     * @return null when the step is not taken now
     */
    public @Nullable CommandResult ingest(LogEntry.Ingestion entry, long logIndex, ShardStep step) {
      ReplicaStore store = get(entry.shardId());
      Path file = staged.use(entry.ingest(), store, step.index());
      return store.ingests().apply(entry, file, () -> giveUp(entry, logIndex), step);
    }

    /** Offers an early child an ingest of its parent. It stays behind if the table is missing. */
    public void mirrorIngest(LogEntry.Ingestion entry, ReplicaStore child, ShardStep step) {
      Path file = staged.use(entry.ingest(), child, step.index());
      var _ = child.ingests().apply(entry, file, () -> false, step.mirror());
    }

    private boolean giveUp(LogEntry.Ingestion entry, long logIndex) {
      if (logIndex > tablesLostUpTo) {
        return false;
      }
      LOG.warn(
          "shard {}: goes on without the lost SST file {}", entry.shardId(), entry.ingest().id());
      tablesGivenUp.incrementAndGet();
      return true;
    }

    /** Whether the next step of a store needs a table that is still not staged. Never waits. */
    public boolean waitsForTable(ReplicaStore store) {
      Ingest missing = store.ingests().missingTable();
      return missing != null && !staged.has(missing);
    }

    /**
     * Up to an index of the log, an ingest whose table is missing changes no key. Only for a
     * group's last replica: others would differ from it.
     */
    public void giveUpTables(long logIndex) {
      tablesLostUpTo = logIndex;
    }

    public int tablesGivenUp() {
      return tablesGivenUp.get();
    }

    public StagedTables staged() {
      return staged;
    }

    public NewShards newShards() {
      return new NewShards(setup, ShardStores.this);
    }
  }

  public Claims newClaims() {
    return new Claims();
  }

  private ReplicaStore claim(long shardId) {
    ReplicaStore store =
        stores
            .compute(
                shardId,
                (id, known) ->
                    known == null
                        ? new Claimed(new ReplicaStore(id, setup), 1)
                        : new Claimed(known.store(), known.claims() + 1))
            .store();
    store.open(false);
    return store;
  }

  /** Null when no group has asked for it since the start. */
  public @Nullable ReplicaStore find(long shardId) {
    Claimed known = stores.get(shardId);
    return known == null ? null : known.store();
  }

  /** The numbers that have a directory, as a shard or as a group. */
  public Set<Long> directories() throws IOException {
    Set<Long> found = new HashSet<>();
    for (String name : setup.files().list(setup.shardsDirectory())) {
      // Others, such as lost+found, are not ours.
      if (NUMBER.matcher(name).matches()) {
        found.add(Long.parseLong(name));
      }
    }
    return found;
  }

  /** The numbers of the directories and stores that no group needs. */
  public Set<Long> unclaimed() throws IOException {
    Set<Long> found = directories();
    stores.forEach((shardId, known) -> {
      if (known.claims() > 0) {
        found.remove(shardId);
      } else {
        found.add(shardId);
      }
    });
    return found;
  }

  /**
   * Deletes the data of a shard unless a group or a scan needs it.
   *
   * @param afterwards runs before anybody can claim it again; told whether there was data
   */
  public void deleteUnclaimed(long shardId, Cleanup afterwards) {
    stores.compute(
        shardId,
        (id, known) -> {
          if (known != null && (known.claims() > 0 || known.store().isRead())) {
            return known;
          }
          if (known != null) {
            known.store().close();
            staged.forget(known.store());
          }
          try {
            afterwards.run(setup.directories(id).delete());
          } catch (IOException e) {
            LOG.warn("files of shard {} stay for now", id, e);
          }
          return null;
        });
  }

  /** Changes the files of a shard that no group has claimed. None can claim it meanwhile. */
  void unlessClaimed(long shardId, FileChange change) throws IOException {
    try {
      stores.compute(
          shardId,
          (id, known) -> {
            try {
              if (known == null || known.claims() == 0) {
                change.run();
              }
              return known;
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @FunctionalInterface
  interface FileChange {
    void run() throws IOException;
  }

  /** What else goes with a shard. */
  @FunctionalInterface
  public interface Cleanup {
    void run(boolean hadData) throws IOException;
  }

  @Override
  public void close() {
    // Parents have the lower ids. One that outlived its child would take the lost flush for damage.
    new TreeMap<>(stores).values().forEach(each -> each.store().close());
  }
}
