package io.silkkv.ops.bench.eventful;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.gson.JsonObject;
import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.EtcdSystem;
import io.silkkv.ops.bench.system.PlainChannels;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The events that etcd has, through the JSON form of its API. */
final class EtcdScript implements EventScript {
  static final Set<EventKind> LACKS =
      Set.of(
          EventKind.SPLIT,
          EventKind.MERGE,
          EventKind.HANDOVER,
          EventKind.INGEST,
          EventKind.BACKGROUND);

  /** Entries between two snapshots, and those kept behind one; its defaults up to 3.5. */
  private static final long KEPT_ENTRIES = 100_000 + 5_000;

  /** Fewer than a transaction may have. */
  private static final int BATCH_KEYS = 100;

  private final EventClients clients;
  private final EtcdSystem etcd;

  EtcdScript(EventClients clients, EtcdSystem etcd) {
    this.clients = clients;
    this.etcd = etcd;
  }

  @Override
  public Bench.Action prepare(EventKind event) throws IOException, InterruptedException {
    int leader = clients.leader();
    int follower = (leader + 1) % ClusterSystem.MEMBERS;
    return switch (event) {
      case TRANSFER ->
          () ->
              call(
                  leader, "maintenance/transfer-leadership", Map.of("targetID", etcd.id(follower)));
      case JOIN -> () -> join(leader);
      case DRAIN -> () -> leave(follower);
      case CHECKPOINT -> snapshot(leader, follower);
      case BACKUP -> () -> backUp(follower);
      case EXPIRY -> expiry(leader);
      case RANGE_DELETE -> () -> call(leader, "kv/deleterange", prefix(EventClients.BULK));
      default -> throw new IllegalArgumentException("no script for " + event.optionName());
    };
  }

  private void join(int leader) throws IOException, InterruptedException {
    call(
        leader,
        "cluster/member/add",
        Map.of("peerURLs", List.of(etcd.peerUrl(ClusterSystem.MEMBERS))));
    etcd.restart(ClusterSystem.MEMBERS);
    awaitCaughtUp(ClusterSystem.MEMBERS, leader);
  }

  private void leave(int asked) throws InterruptedException {
    call(asked, "cluster/member/remove", Map.of("ID", etcd.id(ClusterSystem.MEMBERS)));
    etcd.kill(ClusterSystem.MEMBERS);
  }

  private Bench.Action snapshot(int leader, int follower) throws IOException, InterruptedException {
    long from = applied(leader);
    Closeable frozen = clients.outrun(follower, () -> applied(leader) > from + KEPT_ENTRIES);
    return () -> {
      frozen.close();
      awaitCaughtUp(follower, leader);
    };
  }

  private void awaitCaughtUp(int member, int leader) throws InterruptedException {
    long wanted = applied(leader);
    clients.await("a member to catch up", () -> applied(member) >= wanted);
  }

  /** A lease for each batch, as many clients would have. */
  private Bench.Action expiry(int leader) throws InterruptedException {
    long moment = clients.expiryMoment();
    int keys = clients.plan().expiringKeys();
    for (int from = 0; from < keys; from += BATCH_KEYS) {
      long seconds = Math.max(1, Math.round(-clients.testbed().bench().secondsSince(moment)));
      String lease = call(leader, "lease/grant", Map.of("TTL", seconds)).get("ID").getAsString();
      var puts =
          IntStream.range(from, Math.min(keys, from + BATCH_KEYS))
              .mapToObj(key ->
                  Map.of(
                      "requestPut",
                      Map.of(
                          "key",
                          bytes(EventClients.EXPIRING + key),
                          "value",
                          bytes("expires"),
                          "lease",
                          lease)))
              .toList();
      call(leader, "kv/txn", Map.of("success", puts));
    }
    return clients.at(
        moment,
        () ->
            clients.await(
                "leases to expire", () -> !call(leader, "lease/leases", Map.of()).has("leases")));
  }

  /** Over gRPC, because JSON would cost etcd more than the backup. The bytes are dropped. */
  private void backUp(int member) {
    var unread = ProtoUtils.marshaller(Empty.getDefaultInstance());
    var method =
        MethodDescriptor.newBuilder(unread, unread)
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName("etcdserverpb.Maintenance/Snapshot")
            .build();
    try (PlainChannels channels = new PlainChannels(Credentials.PLAINTEXT)) {
      ClientCalls.blockingServerStreamingCall(
              channels.channel(etcd.client(member)),
              method,
              CallOptions.DEFAULT,
              Empty.getDefaultInstance())
          .forEachRemaining(chunk -> {});
    }
  }

  private long applied(int member) {
    return call(member, "maintenance/status", Map.of()).get("raftAppliedIndex").getAsLong();
  }

  /** The range of the keys that begin with a text, which ends in a slash. */
  private static Map<String, String> prefix(String text) {
    return Map.of("key", bytes(text), "range_end", bytes(text.replace('/', '0')));
  }

  private static String bytes(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @CanIgnoreReturnValue
  private JsonObject call(int member, String method, Map<String, ?> request) {
    return etcd.call(member, method, request, Duration.ofSeconds((long) LIMIT_SECONDS));
  }

  @Override
  public void close() {}
}
