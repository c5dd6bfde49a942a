package io.silkkv.node.sim;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.ingest.TableBuilder;
import io.silkkv.engine.ingest.TableSummary;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.v1.CommitTableRequest;
import io.silkkv.v1.CommitTableResponse;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.IngestGrpc;
import io.silkkv.v1.IngestTable;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.UploadTableRequest;
import io.silkkv.v1.UploadTableResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ingests one SST file after another, each with a new value for one key of any shard, and reads
 * those keys. Some files miss a replica, which must then repair itself. Only every second run
 * ingests, because an ingest ends the watches of its keys.
 */
final class Ingests implements Workload {
  private static final Path FILE = Path.of("/ingest.sst");

  private final SimulatedCluster cluster;
  private final World world;

  /** What was acknowledged, by key. */
  private final Map<String, String> values = new TreeMap<>();

  private int tables;
  private boolean stopped;
  private boolean done;

  private record Table(
      ByteString id, String key, String value, IngestTable summary, ByteString bytes) {}

  Ingests(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
  }

  @Override
  public void start(Runnable reshape) {
    done = world.random().nextBoolean();
    if (!done) {
      next();
    }
  }

  private void next() {
    if (stopped) {
      read(List.copyOf(values.keySet()), () -> done = true);
    } else {
      String key = world.any(List.of("b", "h", "n", "u")) + "~ingested";
      deliver(build(key, "table " + ++tables));
    }
  }

  private Table build(String key, String value) {
    MemFileSystem files = new MemFileSystem();
    try (TableBuilder builder = new TableBuilder(files, FILE)) {
      builder.add(Slice.utf8(key), Slice.utf8(value));
      TableSummary built = builder.finish();
      ByteString name = ByteString.copyFromUtf8(key);
      IngestTable summary =
          IngestTable.newBuilder()
              .setFirstKey(name)
              .setLastKey(name)
              .setEntries(built.entries())
              .setFileBytes(built.bytes())
              .setCrc32C(built.crc32c())
              .build();
      return new Table(
          cluster.newClientId(),
          key,
          value,
          summary,
          ByteString.copyFrom(new Rot(files).read(FILE)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** One attempt. Its two chunks may arrive in either order. */
  private void deliver(Table table) {
    Shard shard = cluster.map().find(table.summary().getFirstKey());
    Set<String> holders = new TreeSet<>();
    int middle = table.bytes().size() / 2;
    for (ReplicaRef replica : shard.replicas()) {
      if (world.random().nextInt(10) > 0) {
        SimulatedNode node = cluster.node(replica.nodeId());
        world.after(world.between(0, 5), () -> upload(node, table, 0, middle, holders));
        world.after(
            world.between(0, 5), () -> upload(node, table, middle, table.bytes().size(), holders));
      }
    }
    world.after(world.between(100, 2_000), () -> commit(shard, table, holders));
  }

  private void upload(SimulatedNode node, Table table, int from, int to, Set<String> holders) {
    cluster.call(
        node,
        IngestGrpc.getUploadMethod(),
        UploadTableRequest.newBuilder()
            .setId(table.id())
            .setTable(table.summary())
            .setOffset(from)
            .setChunk(table.bytes().substring(from, to))
            .build(),
        answer ->
            answer
                .filter(UploadTableResponse::getStaged)
                .ifPresent(staged -> holders.add(staged.getPeerId())));
  }

  private void commit(Shard shard, Table table, Set<String> holders) {
    cluster.call(
        cluster.leaderOf(shard.groupNumber()).orElse(cluster.nodes.get(0)),
        IngestGrpc.getCommitMethod(),
        CommitTableRequest.newBuilder()
            .setShardId(shard.shardId())
            .setId(table.id())
            .setTable(table.summary())
            .addAllHolderPeerIds(holders)
            .build(),
        answer -> {
          if (answer.isPresent()
              && answer.get().getOutcome() == CommitTableResponse.Outcome.APPLIED) {
            world.note("ingested: " + table.value());
            values.put(table.key(), table.value());
            read(List.copyOf(values.keySet()), this::next);
          } else {
            deliver(table);
          }
        });
  }

  private void read(List<String> keys, Runnable then) {
    world.after(world.between(1, 5_000), keys.isEmpty() ? then : () -> readFirst(keys, then));
  }

  private void readFirst(List<String> keys, Runnable then) {
    String key = keys.get(0);
    cluster.call(
        KvGrpc.getGetMethod(),
        GetRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setHeader(RequestHeader.newBuilder().setRead(ReadMode.READ_ANY_REPLICA))
            .build(),
        answer -> {
          String found = answer.getValue().toStringUtf8();
          if (!found.equals(values.get(key))) {
            world.found("lost write: " + key + " is '" + found + "' after " + values.get(key));
          }
          read(keys.subList(1, keys.size()), then);
        },
        error -> read(keys, then));
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public Optional<String> unfinished() {
    return done ? Optional.empty() : Optional.of("table " + tables + " cannot be ingested or read");
  }
}
