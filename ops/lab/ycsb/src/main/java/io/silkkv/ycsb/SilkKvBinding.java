package io.silkkv.ycsb;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.ReadMode;
import io.silkkv.client.ScanOptions;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Vector;
import java.util.function.Supplier;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;

/**
 * Keeps each record in one value, under {@code TABLE/KEY}. YCSB makes one instance for each thread.
 */
@SuppressWarnings({"JdkObsolete", "NonApiType"}) // YCSB's interface has Vector and HashMap.
public final class SilkKvBinding extends DB {
  private static final Logger LOG = Logger.getLogger(SilkKvBinding.class.getName());
  private static final SharedClient SHARED = new SharedClient();

  /** Each lost attempt is another thread's success. */
  private static final int UPDATE_ATTEMPTS = 1000;

  private @Nullable KvClient client;
  private ReadMode reads = ReadMode.LEADER;
  private boolean wholeUpdates;
  private boolean hasFailed;

  /** For YCSB, which then sets the properties and calls {@link #init}. */
  public SilkKvBinding() {}

  @Override
  public void init() throws DBException {
    try {
      reads = readMode(getProperties().getProperty("silkkv.reads", "leader"));
      wholeUpdates = Boolean.parseBoolean(getProperties().getProperty("writeallfields"));
      client = SHARED.acquire(getProperties());
    } catch (IllegalArgumentException e) {
      throw new DBException(e.getMessage(), e);
    }
  }

  private static ReadMode readMode(String name) {
    return switch (name) {
      case "leader" -> ReadMode.LEADER;
      case "any-replica" -> ReadMode.ANY_REPLICA;
      default ->
          throw new IllegalArgumentException(
              "silkkv.reads must be leader or any-replica, but is '" + name + "'");
    };
  }

  @Override
  public void cleanup() {
    if (client != null) {
      client = null;
      SHARED.release();
    }
  }

  @Override
  public Status read(
      String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    return call(
        key,
        () -> {
          Optional<KvEntry> entry = client().reading(reads).get(key(table, key));
          entry.ifPresent(found -> result.putAll(select(found, fields)));
          return entry.isPresent() ? Status.OK : Status.NOT_FOUND;
        });
  }

  @Override
  public Status scan(
      String table,
      String first,
      int records,
      @Nullable Set<String> fields,
      Vector<HashMap<String, ByteIterator>> result) {
    return call(
        first,
        () -> {
          ScanOptions range =
              ScanOptions.prefix(key(table, "")).from(key(table, first)).limit(records);
          try (KvScan scan = client().reading(reads).scan(range)) {
            scan.forEachRemaining(entry -> result.add(new HashMap<>(select(entry, fields))));
          }
          return Status.OK;
        });
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> values) {
    return call(
        key,
        () -> {
          client().put(key(table, key), Fields.encode(bytes(values)));
          return Status.OK;
        });
  }

  /**
   * Keeps the other fields, also against other threads; with {@code writeallfields} it is a put.
   */
  @Override
  public Status update(String table, String key, Map<String, ByteIterator> values) {
    return wholeUpdates
        ? insert(table, key, values)
        : call(key, () -> merge(key(table, key), bytes(values)));
  }

  private Status merge(byte[] key, Map<String, byte[]> changed) {
    for (int attempt = 0; attempt < UPDATE_ATTEMPTS; attempt++) {
      Optional<KvEntry> old = client().get(key);
      if (old.isEmpty()) {
        return Status.NOT_FOUND;
      }
      Map<String, byte[]> fields = Fields.decode(old.get().value());
      fields.putAll(changed);
      KvBatch batch =
          KvBatch.create().ifVersion(key, old.get().version()).put(key, Fields.encode(fields));
      if (client().write(batch).applied()) {
        return Status.OK;
      }
    }
    return new Status("CONTENDED", "other threads changed the record at every attempt");
  }

  @Override
  public Status delete(String table, String key) {
    return call(
        key,
        () -> {
          client().delete(key(table, key));
          return Status.OK;
        });
  }

  /** YCSB counts outcomes by their names, so each reason gets a line in its report. */
  private Status call(String key, Supplier<Status> call) {
    try {
      return call.get();
    } catch (KvException e) {
      return failed(key, new Status(e.reason().name(), e.getMessage()), e);
    } catch (IllegalArgumentException e) {
      return failed(key, Status.UNEXPECTED_STATE, e);
    }
  }

  private Status failed(String key, Status status, RuntimeException cause) {
    if (!hasFailed) {
      hasFailed = true;
      LOG.warning("this thread's first failure, at " + key + ": " + cause.getMessage());
    }
    return status;
  }

  private KvClient client() {
    return Objects.requireNonNull(client, "init() was not called");
  }

  private static byte[] key(String table, String key) {
    return (table + "/" + key).getBytes(StandardCharsets.UTF_8);
  }

  private static Map<String, byte[]> bytes(Map<String, ByteIterator> values) {
    Map<String, byte[]> fields = new HashMap<>();
    values.forEach((name, value) -> fields.put(name, value.toArray()));
    return fields;
  }

  /** Null names all fields. */
  private static Map<String, ByteIterator> select(KvEntry entry, @Nullable Set<String> names) {
    Map<String, ByteIterator> selected = new HashMap<>();
    Fields.decode(entry.value())
        .forEach(
            (name, value) -> {
              if (names == null || names.contains(name)) {
                selected.put(name, new ByteArrayByteIterator(value));
              }
            });
    return selected;
  }
}
