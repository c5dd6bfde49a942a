package io.silkkv.resp;

import static io.silkkv.resp.RedisCommand.alone;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.ScanOptions;
import io.silkkv.resp.Databases.Database;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commands on all keys. They see each shard at its own moment. Confined to the event loop. */
final class Scans {
  static final List<RedisCommand> ALL =
      List.of(
          alone(
              "scan",
              -2,
              (session, args) -> session.keyspace().scans().scan(session.database(), args)),
          alone(
              "keys",
              2,
              (session, args) ->
                  session.keyspace().scans().keys(session.database(), new Glob(args.get(1)))),
          alone(
              "dbsize", 1, (session, args) -> session.keyspace().scans().count(session.database())),
          alone("flushdb", -1, Scans::flush),
          alone("flushall", -1, Scans::flush),
          RedisCommand.local(
              "function|flush",
              -2,
              (session, args) -> {
                checkFlush(session, args, 2);
                return Reply.OK;
              }));

  private static final int DEFAULT_COUNT = 10;

  /** So many of the longest keys fit a reply. */
  private static final int MAX_COUNT = 2000;

  /** The options of {@code SCAN} and {@code HSCAN}. */
  record Filter(Glob glob, int count, @Nullable String type) {
    static Filter parse(Args args, int from) {
      String pattern = "*";
      long count = DEFAULT_COUNT;
      String type = null;
      for (int i = from; i < args.size(); i += 2) {
        String option = i + 1 < args.size() ? args.option(i) : "";
        if (option.equals("match")) {
          pattern = args.get(i + 1);
        } else if (option.equals("count") && args.integer(i + 1) > 0) {
          count = args.integer(i + 1);
        } else if (option.equals("type") && args.name().equals("scan")) {
          type = args.option(i + 1);
        } else {
          throw Refusal.syntax();
        }
      }
      return new Filter(new Glob(pattern), (int) Math.min(count, MAX_COUNT), type);
    }
  }

  private final AsyncKvClient client;
  private final Cursors cursors;
  private final GatewayContext shared;

  Scans(AsyncKvClient client, Cursors cursors, GatewayContext shared) {
    this.shared = shared;
    this.client = client;
    this.cursors = cursors;
  }

  static long cursor(String text) {
    try {
      return text.startsWith("-")
          ? Long.parseLong(text)
          : Long.parseUnsignedLong(text.isEmpty() ? "0" : text);
    } catch (NumberFormatException none) {
      throw new Refusal("ERR invalid cursor");
    }
  }

  private CompletableFuture<Reply> scan(Database database, Args args) {
    long cursor = cursor(args.get(1));
    Filter filter = Filter.parse(args, 2);
    var page = new Page(database, filter, filter.count());
    return page.read(cursor == 0 ? "" : cursors.key(cursor))
        .thenApply(keys ->
            Reply.array(
                Reply.bulk(Long.toString(page.next == null ? 0 : cursors.remember(page.next))),
                keys));
  }

  private CompletableFuture<Reply> keys(Database database, Glob glob) {
    return new Page(database, new Filter(glob, 0, null), Long.MAX_VALUE).read("");
  }

  private CompletableFuture<Reply> count(Database database) {
    return client.count(database.range("").scan()).thenApply(Reply::of);
  }

  private static CompletableFuture<Reply> flush(Session session, Args args) {
    checkFlush(session, args, 1);
    Database selected = session.database();
    Scans scans = session.keyspace().scans();
    List<Database> others =
        session.shared().settings().databases().all().stream()
            .filter(database -> database != selected && args.name().equals("flushall"))
            .toList();
    return scans.delete(selected).thenCompose(done -> scans.deletePermitted(others));
  }

  /** A user who has only some of the databases must still be able to flush those. */
  private CompletableFuture<Reply> deletePermitted(List<Database> databases) {
    return CompletableFuture.allOf(
            databases.stream()
                .map(database -> Refusal.ifPermitted(delete(database)))
                .toArray(CompletableFuture<?>[]::new))
        .handle((done, failure) ->
            failure == null ? Reply.OK : Refusal.partlyDeleted(Refusal.replyTo(failure)));
  }

  private CompletableFuture<?> delete(Database database) {
    String prefix = database.stored("");
    return prefix.isEmpty() ? client.deleteAll() : client.deletePrefix(Bytes.of(prefix));
  }

  private static void checkFlush(Session session, Args args, int from) {
    if (!session.shared().settings().flush()) {
      throw new Refusal("ERR flushing is disabled: start the gateway with --allow-flush");
    } else if (args.size() > from + 1
        || (args.size() > from && !Set.of("sync", "async").contains(args.option(from)))) {
      throw Refusal.syntax();
    }
  }

  /** Collects the wanted keys among the first of a scan, and notes the one behind those. */
  private final class Page {
    @Nullable String next;
    private final Database database;
    private final Filter filter;
    private final List<Reply> keys = new ArrayList<>();
    private long left;
    private long bytes = 4L * Reply.ELEMENT_BYTES;

    Page(Database database, Filter filter, long entries) {
      this.database = database;
      this.filter = filter;
      this.left = entries;
    }

    CompletableFuture<Reply> read(String from) {
      List<ScanOptions> scans =
          Stream.of(database.range(filter.glob().prefix()).from(database.stored(from)))
              .filter(range -> !range.isEmpty())
              .map(range -> filter.type() == null ? range.scan().keysOnly() : range.scan())
              .map(scan -> left == Long.MAX_VALUE ? scan : scan.limit(left + 1))
              .toList();
      return ScanReader.read(client, shared, scans, this::add)
          .thenApply(whole -> {
            if (bytes > Reply.MAX_BYTES) {
              throw Refusal.replyTooLarge();
            }
            return Reply.array(keys);
          });
    }

    private boolean add(KvEntry entry) {
      String key = database.key(Bytes.text(entry.key()));
      if (left-- == 0) {
        next = key;
      } else if (filter.glob().matches(key)
          && (filter.type() == null
              || filter
                  .type()
                  .equals(new StoredValue(entry.value()).isHash() ? "hash" : "string"))) {
        keys.add(Reply.bulk(key));
        bytes += Reply.ELEMENT_BYTES + (long) key.length();
      }
      return next == null && bytes <= Reply.MAX_BYTES;
    }
  }
}
