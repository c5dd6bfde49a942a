package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.Arithmetic;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.MapHistory;
import io.silkkv.router.Merging;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardEpoch;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.Condition;
import io.silkkv.v1.Entry;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.OpenViewResponse;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ReleaseViewResponse;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.Session;
import io.silkkv.v1.ShardLeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Nodes on loopback ports over one sorted map: routing, leaders, sessions and conditions behave as
 * a real cluster's, and a script may answer (or swallow) any call first. Guarded by its own
 * monitor.
 */
final class FakeCluster implements AutoCloseable {
  static final Duration PATIENT = Duration.ofMinutes(3);

  /** A script's way to let the client wait. */
  static final StreamReply.Builder NO_REPLY = StreamReply.newBuilder();

  private static final int LEASE_MILLIS = 30_000;
  private static final UUID CLUSTER = new UUID(7, 7);

  private final List<FakeNode> nodes = new ArrayList<>();
  private final NavigableMap<ByteString, GetResponse> data = new TreeMap<>(KeyOrder::compare);
  private final Map<String, WriteResponse> outcomes = new HashMap<>();
  private final List<Session> sessions = new ArrayList<>();
  private final Map<Long, String> leaders = new HashMap<>();
  private final List<CloseSession> closes = new ArrayList<>();
  private final Map<Long, State> views = new HashMap<>();
  private long lastView;

  /** What its nodes say of their cluster. Set by the test's thread. */
  volatile String identity = CLUSTER.toString();

  private ShardMap map;
  private long version;
  private MapHistory history = MapHistory.NONE;
  private int applied;
  private int pageEntries = 10;
  private boolean forwarding;
  private volatile Script script = (node, call) -> null;
  private volatile Script closeScript = (node, call) -> null;

  /** The keys, and the version of the last write. */
  private record State(NavigableMap<ByteString, GetResponse> data, long version) {}

  /** Answers a call in the cluster's place; null leaves it to the cluster. */
  interface Script {
    StreamReply.Builder answer(FakeNode node, StreamCall call);
  }

  FakeCluster(int nodeCount, String... splitPoints) {
    List<NodeInfo> infos = new ArrayList<>();
    for (int i = 1; i <= nodeCount; i++) {
      FakeNode node = new FakeNode(this, "n" + i);
      nodes.add(node);
      infos.add(new NodeInfo(node.id(), node.address(), "", ""));
    }
    List<ByteString> points = new ArrayList<>();
    for (String point : splitPoints) {
      points.add(ByteString.copyFromUtf8(point));
    }
    map = ShardMap.initial(CLUSTER, infos, points);
    map.shards().forEach(s -> leaders.put(s.shardId(), s.replicas().get(0).nodeId()));
  }

  /** For the real clock: no machine is slow enough to miss its deadline or an attempt's timeout. */
  KvClientBuilder client() {
    return withUsualTimeouts().deadline(PATIENT).attemptTimeout(PATIENT);
  }

  /** Without further threads, by which the machine's speed would decide who is asked. */
  KvClientBuilder withUsualTimeouts() {
    return KvClient.builder()
        .ioThreads(1)
        .endpoints(nodes.stream().map(FakeNode::address).toList());
  }

  /** A client whose deadlines follow the given clock. */
  KvClient client(LongSupplier nanoTime) {
    return client(withUsualTimeouts(), nanoTime);
  }

  KvClient client(KvClientBuilder builder, LongSupplier nanoTime) {
    ClientRuntime runtime = ClientRuntime.system(nanoTime, new Random(1));
    return new KvClient(ClientCore.start(builder.options(), runtime));
  }

  FakeNode node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
  }

  FakeNode leaderOf(String key) {
    return node(leaderId(key));
  }

  synchronized String leaderId(String key) {
    return leaders.get(map.find(ByteString.copyFromUtf8(key)).groupNumber());
  }

  /** From now on the map has addresses that mean nothing here, as those of another network. */
  synchronized void advertiseElsewhere() {
    List<NodeInfo> infos =
        nodes.stream()
            .map(node -> new NodeInfo(node.id(), node.id() + ".invalid:7400", "", ""))
            .toList();
    map = new ShardMap(map.version() + 1, CLUSTER, map.meta(), map.shards(), infos);
  }

  /** The address of one node leads to another, as a name does whose IP address has passed on. */
  synchronized void misaddress(String nodeId, FakeNode answering) {
    List<NodeInfo> infos =
        nodes.stream()
            .map(node ->
                new NodeInfo(
                    node.id(),
                    node.id().equals(nodeId)
                        ? answering.address().replace("127.0.0.1", "localhost")
                        : node.address(),
                    "",
                    ""))
            .toList();
    map = new ShardMap(map.version() + 1, CLUSTER, map.meta(), map.shards(), infos);
  }

  void script(Script given) {
    script = given;
  }

  /** For calls that close a session; the other script does not see them. */
  void closeScript(Script given) {
    closeScript = given;
  }

  /** The closes that a shard took. */
  synchronized List<CloseSession> closes() {
    return List.copyOf(closes);
  }

  synchronized void forwarding(boolean on) {
    forwarding = on;
  }

  synchronized void pageEntries(int most) {
    pageEntries = most;
  }

  synchronized void lead(String key, String nodeId) {
    leaders.put(map.find(ByteString.copyFromUtf8(key)).groupNumber(), nodeId);
  }

  /** Cuts the shard of a key in two there; the upper half gets a new id and the same leader. */
  synchronized void split(String key) {
    ByteString point = ByteString.copyFromUtf8(key);
    Shard old = map.find(point);
    ShardEpoch epoch = new ShardEpoch(old.epoch().rangeVersion() + 1, 1);
    long newId = map.shards().stream().mapToLong(Shard::shardId).max().orElseThrow() + 1;
    List<Shard> shards = new ArrayList<>(map.shards());
    int at = shards.indexOf(old);
    UUID group = ShardMap.groupId(CLUSTER, newId);
    shards.set(
        at, new Shard(old.shardId(), old.start(), point, epoch, old.replicas(), old.groupId()));
    shards.add(at + 1, new Shard(newId, point, old.end(), epoch, old.replicas(), group));
    leaders.put(newId, leaders.get(old.groupNumber()));
    map = new ShardMap(map.version() + 1, CLUSTER, map.meta(), shards, map.nodes());
  }

  /** Puts all shards into the group of the first; before any call. */
  synchronized void shareOneGroup() {
    List<ByteString> points = map.shards().stream().skip(1).map(Shard::start).toList();
    map = ShardMap.initial(CLUSTER, map.nodes(), points, 1);
  }

  /** Merges the shards of one group that meet at a key. */
  synchronized void merge(String key) {
    ByteString point = ByteString.copyFromUtf8(key);
    long right = map.find(point).shardId();
    ShardMap planned = Merging.plan(map, map.findBefore(point).shardId(), right);
    map = Merging.done(planned, planned.merge(right));
  }

  synchronized void put(String key, String value) {
    data.put(ByteString.copyFromUtf8(key), entry(ByteString.copyFromUtf8(value)));
  }

  /** Writes that changed data; a repetition of one does not count. */
  synchronized int applied() {
    return applied;
  }

  /** The sessions of all write attempts that arrived. */
  synchronized List<Session> sessions() {
    return List.copyOf(sessions);
  }

  long messages() {
    return nodes.stream().mapToLong(FakeNode::messages).sum();
  }

  long calls() {
    return nodes.stream().mapToLong(FakeNode::calls).sum();
  }

  synchronized GetShardMapResponse shardMap(FakeNode node, GetShardMapRequest request) {
    history = history.with(map);
    GetShardMapResponse.Builder response = history.answer(request, map).setNodeId(node.id());
    leaders.forEach((shardId, nodeId) ->
        response.addLeaders(
            ShardLeader.newBuilder().setShardId(shardId).setNodeId(nodeId).setTerm(1)));
    return response.build();
  }

  /** Null lets the client wait. */
  StreamReply answer(FakeNode node, StreamCall call) {
    synchronized (this) {
      if (call.getWrite().hasSession()) {
        sessions.add(call.getWrite().getSession());
      }
    }
    StreamReply.Builder reply =
        (call.getWrite().hasCloseSession() ? closeScript : script).answer(node, call);
    if (reply == NO_REPLY) {
      return null;
    }
    if (reply == null) {
      reply = execute(node, call);
    }
    return reply.setCallId(call.getCallId()).build();
  }

  static StreamReply.Builder error(ErrorDetail.Builder detail) {
    return StreamReply.newBuilder().setError(detail);
  }

  static StreamReply.Builder error(ErrorDetail detail) {
    return StreamReply.newBuilder().setError(detail);
  }

  synchronized StreamReply.Builder execute(FakeNode node, StreamCall call) {
    return switch (call.getCallCase()) {
      case GET -> {
        ByteString key = call.getGet().getKey();
        ErrorDetail refusal = refusal(node, call.getGet().getHeader(), key, KeyOrder.next(key));
        yield refusal != null ? error(refusal) : StreamReply.newBuilder().setGet(get(key));
      }
      case COMMIT -> commit(node, call.getCommit());
      case SNAPSHOT_GET -> snapshotGet(node, call.getSnapshotGet());
      case OPEN_VIEW -> {
        views.remove(call.getOpenView().getPrevious().getId());
        yield StreamReply.newBuilder()
            .setOpenView(
                OpenViewResponse.newBuilder().setView(open(node)).setLeaseMillis(LEASE_MILLIS));
      }
      case RELEASE_VIEW -> {
        views.remove(call.getReleaseView().getView().getId());
        yield StreamReply.newBuilder().setReleaseView(ReleaseViewResponse.getDefaultInstance());
      }
      case BATCH_GET -> {
        if (call.getBatchGet().hasView() || call.getBatchGet().getOpenView()) {
          yield inView(node, call.getBatchGet());
        }
        BatchGetResponse.Builder values = BatchGetResponse.newBuilder();
        for (ByteString key : call.getBatchGet().getKeysList()) {
          ErrorDetail refusal =
              refusal(node, call.getBatchGet().getHeader(), key, KeyOrder.next(key));
          if (refusal != null) {
            yield error(refusal);
          }
          values.addValues(get(key));
        }
        yield StreamReply.newBuilder().setBatchGet(values);
      }
      case WRITE ->
          call.getWrite().hasCloseSession()
              ? closeSession(node, call.getWrite())
              : write(node, call.getWrite());
      case SCAN -> scan(node, call.getScan());
      default -> error(KvErrors.badField(Reason.INVALID_ARGUMENT, "call", "empty call"));
    };
  }

  /** A view is a copy of all keys. */
  private PinnedView open(FakeNode node) {
    views.put(++lastView, new State(new TreeMap<>(data), version));
    return PinnedView.newBuilder().setNodeId(node.id()).setId(lastView).build();
  }

  /** How many were opened so far. */
  synchronized long viewsOpened() {
    return lastView;
  }

  synchronized int viewsKept() {
    return views.size();
  }

  private StreamReply.Builder inView(FakeNode node, BatchGetRequest request) {
    PinnedView view = request.hasView() ? request.getView() : open(node);
    State state = views.get(view.getId());
    if (state == null) {
      return error(KvErrors.refused(Reason.VIEW_EXPIRED, "released"));
    }
    BatchGetResponse.Builder values =
        BatchGetResponse.newBuilder().setView(view).setLeaseMillis(LEASE_MILLIS);
    request
        .getKeysList()
        .forEach(key ->
            values.addValues(state.data().getOrDefault(key, GetResponse.getDefaultInstance())));
    return StreamReply.newBuilder().setBatchGet(values);
  }

  private ErrorDetail refusal(
      FakeNode node, RequestHeader header, ByteString start, ByteString end) {
    ErrorDetail stale = Routing.checkHeader(map, header, start, end);
    if (stale != null) {
      return stale;
    }
    Shard shard = map.find(start);
    String leader = leaders.get(shard.groupNumber());
    return node.id().equals(leader) || forwarding
        ? null
        : KvErrors.notLeader(shard.shardId(), leader);
  }

  private GetResponse get(ByteString key) {
    return data.getOrDefault(key, GetResponse.getDefaultInstance());
  }

  private GetResponse entry(ByteString value) {
    version++;
    return GetResponse.newBuilder().setFound(true).setValue(value).setVersion(version).build();
  }

  /** It stays until a test calls {@link #expire}. */
  private GetResponse expiring(ByteString value, long millis) {
    return entry(value).toBuilder().setMillisLeft(millis).build();
  }

  synchronized void expire(String key) {
    data.remove(ByteString.copyFromUtf8(key));
  }

  private StreamReply.Builder closeSession(FakeNode node, WriteRequest write) {
    ByteString key = write.getCloseSession().getKey();
    ErrorDetail refusal = refusal(node, write.getHeader(), key, KeyOrder.next(key));
    if (refusal != null) {
      return error(refusal);
    }
    closes.add(write.getCloseSession());
    return StreamReply.newBuilder().setWrite(WriteResponse.newBuilder().setApplied(true));
  }

  private StreamReply.Builder write(FakeNode node, WriteRequest write) {
    ErrorDetail fault = Limits.DEFAULT.check(write);
    if (fault != null) {
      return error(fault);
    }
    ByteString first = Routing.key(write.getMutations(0));
    ErrorDetail refusal = refusal(node, write.getHeader(), first, KeyOrder.next(first));
    if (refusal != null) {
      return error(refusal);
    }
    return once(write);
  }

  private StreamReply.Builder commit(FakeNode node, WriteRequest commit) {
    ByteString home = Routing.homeKey(commit);
    ErrorDetail refusal = refusal(node, commit.getHeader(), home, KeyOrder.next(home));
    if (refusal != null) {
      return error(refusal);
    }
    return once(commit);
  }

  private StreamReply.Builder snapshotGet(FakeNode node, BatchGetRequest request) {
    ByteString first = request.getKeys(0);
    ErrorDetail refusal = refusal(node, request.getHeader(), first, KeyOrder.next(first));
    List<GetResponse> values = request.getKeysList().stream().map(this::get).toList();
    return refusal != null
        ? error(refusal)
        : StreamReply.newBuilder().setBatchGet(BatchGetResponse.newBuilder().addAllValues(values));
  }

  private StreamReply.Builder once(WriteRequest write) {
    Session session = write.getSession();
    String id = session.getClientId().toStringUtf8() + "#" + session.getSequence();
    WriteResponse outcome =
        write.hasSession() ? outcomes.computeIfAbsent(id, _ -> apply(write)) : apply(write);
    return StreamReply.newBuilder().setWrite(outcome);
  }

  private WriteResponse apply(WriteRequest write) {
    for (int i = 0; i < write.getConditionsCount(); i++) {
      GetResponse found = get(write.getConditions(i).getKey());
      if (!holds(write.getConditions(i), found)) {
        return WriteResponse.newBuilder()
            .setFailedCondition(i)
            .setFoundVersion(found.getVersion())
            .build();
      }
    }
    applied += write.getMutationsCount() > 0 ? 1 : 0;
    WriteResponse.Builder response = WriteResponse.newBuilder().setApplied(true);
    for (Mutation mutation : write.getMutationsList()) {
      // The versions of two shards have nothing to do with each other.
      version += map.find(Routing.homeKey(write)).contains(Routing.key(mutation)) ? 0 : 100;
      apply(mutation, response);
    }
    for (Mutation each : write.getMutationsList()) {
      response.addVersions(each.hasDeleteRange() ? 0 : get(Routing.key(each)).getVersion());
    }
    return response.setVersion(version).build();
  }

  private void apply(Mutation mutation, WriteResponse.Builder response) {
    ByteString key = Routing.key(mutation);
    GetResponse old = get(key);
    switch (mutation.getKindCase()) {
      case PUT -> data.put(key, entry(mutation.getPut().getValue()));
      case EXPIRING_PUT -> {
        Mutation.ExpiringPut put = mutation.getExpiringPut();
        data.put(key, expiring(put.getValue(), put.getTtlMillis()));
      }
      case PUT_KEEPING_TTL ->
          data.put(key, expiring(mutation.getPutKeepingTtl().getValue(), old.getMillisLeft()));
      case TOUCH ->
          data.computeIfPresent(
              key, (same, found) -> expiring(found.getValue(), mutation.getTouch().getTtlMillis()));
      case INCREMENT, BOUNDED_INCREMENT, MAX, MIN -> {
        Mutation.Increment add = Arithmetic.increment(mutation);
        long sum = Arithmetic.of(mutation).apply(Arithmetic.number(old.getValue().toStringUtf8()));
        long millis = old.getFound() ? old.getMillisLeft() : add.getTtlMillis();
        data.put(key, expiring(ByteString.copyFromUtf8(Long.toString(sum)), millis));
        response.addCounters(sum);
      }
      case DELETE_RANGE -> {
        version++;
        data.keySet()
            .removeIf(each -> KeyOrder.inRange(each, key, mutation.getDeleteRange().getEnd()));
      }
      default -> {
        version++;
        data.remove(key);
      }
    }
  }

  private boolean holds(Condition condition, GetResponse found) {
    return switch (condition.getKindCase()) {
      case ABSENT -> !found.getFound();
      case PRESENT -> found.getFound();
      case VERSION_EQUALS -> found.getFound() && found.getVersion() == condition.getVersionEquals();
      case VALUE_EQUALS -> found.getFound() && found.getValue().equals(condition.getValueEquals());
      case NONE_NEWER ->
          data.tailMap(condition.getKey()).entrySet().stream()
              .filter(each -> KeyOrder.isBefore(each.getKey(), condition.getNoneNewer().getEnd()))
              .allMatch(
                  each -> each.getValue().getVersion() <= condition.getNoneNewer().getSequence());
      case KIND_NOT_SET -> false;
    };
  }

  private StreamReply.Builder scan(FakeNode node, ScanRequest scan) {
    ErrorDetail refusal = refusal(node, scan.getHeader(), scan.getStart(), scan.getEnd());
    PinnedView view = scan.getOpenView() ? open(node) : scan.getView();
    if (refusal != null && !views.containsKey(view.getId())) {
      return error(refusal);
    }
    State state = views.getOrDefault(view.getId(), new State(data, version));
    NavigableMap<ByteString, GetResponse> range = state.data().tailMap(scan.getStart(), true);
    if (!scan.getEnd().isEmpty()) {
      range = range.headMap(scan.getEnd(), false);
    }
    if (scan.getReverse()) {
      range = range.descendingMap();
    }
    long most = scan.getLimit() == 0 ? pageEntries : Math.min(pageEntries, scan.getLimit());
    ScanPage.Builder page = ScanPage.newBuilder();
    page.setSequence(state.version());
    if (scan.getOpenView()) {
      page.setView(view).setLeaseMillis(LEASE_MILLIS);
    }
    for (Map.Entry<ByteString, GetResponse> found : range.entrySet()) {
      if (page.getEntriesCount() == most) {
        page.setMore(scan.getLimit() == 0 || most < scan.getLimit());
        break;
      }
      Entry.Builder entry =
          Entry.newBuilder()
              .setKey(found.getKey())
              .setVersion(found.getValue().getVersion())
              .setMillisLeft(found.getValue().getMillisLeft());
      page.addEntries(scan.getKeysOnly() ? entry : entry.setValue(found.getValue().getValue()));
      page.setResumeKey(scan.getReverse() ? found.getKey() : KeyOrder.next(found.getKey()));
    }
    return StreamReply.newBuilder().setScan(page);
  }

  @Override
  public void close() {
    nodes.forEach(FakeNode::stop);
  }
}
