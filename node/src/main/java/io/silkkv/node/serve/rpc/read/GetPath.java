package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.node.net.admission.MemoryPool;
import io.silkkv.node.net.request.RequestClass;
import io.silkkv.node.net.request.RequestOptions;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.call.Footprint;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.ShardLocator;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Limits;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.StreamReply;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets and batch gets, optimistic as in SILK+: what memory answers with few bytes is answered on
 * the thread that brought the call; many bytes, and what needs a file, move to the workers for
 * LONG_READ and DISK_READ. Blocks in the cache are memory. Thread-safe.
 */
public final class GetPath {
  private static final GetResponse ABSENT = GetResponse.getDefaultInstance();

  /** Of the memory for calls, a key of a batch get needs about half of this in all its forms. */
  private static final int BYTES_PER_KEY = 512;

  /** A batch get of more keys would hold up the event loop. */
  private static final int SHORT_KEYS = 4096;

  private static final long WASTED_BYTES = 4 << 20;

  private final Limits limits;
  private final ShardLocator locator;
  private final ReadSites reads;
  private final RequestOptions options;
  private final CallWork work;
  private final RecentReads recent;
  private final Executor loops;

  public GetPath(
      Limits limits,
      ShardLocator locator,
      ReadSites reads,
      CallWork work,
      RecentReads recent,
      Executor loops) {
    this.loops = loops;
    this.recent = recent;
    this.limits = limits;
    this.locator = locator;
    this.reads = reads;
    this.work = work;
    this.options = work.queues().options();
  }

  public void get(PendingCall call) {
    ByteString key = call.call().getGet().getKey();
    // The configured limit may be too short for the cluster's own keys, such as that of the map.
    boolean meta = call.call().getGet().getHeader().getShardId() == ShardMap.META_SHARD_ID;
    ErrorDetail fault = (meta ? Limits.DEFAULT : limits).checkKey("key", key);
    if (fault != null) {
      call.fail(fault);
      return;
    }
    Shard shard = locator.shardOf(call, key);
    if (shard == null) {
      return;
    }
    ReadSite site = reads.readableNow(call, shard, key);
    if (site == null) {
      reads.whenReadable(call, shard, later -> get(call, later, key));
    } else if (work.isAwaited(call)) {
      try {
        get(call, site, key);
      } catch (RuntimeException e) {
        work.failed(call, shard.shardId(), e);
      }
    }
  }

  /** How far the state of a shard goes, for reads at another replica. */
  public void readIndex(PendingCall call) {
    Shard shard = locator.map().byId(call.header().getShardId());
    if (shard == null) {
      call.fail(CallErrors.shardNotHere(call.header().getShardId()));
    } else {
      reads.index(call, shard);
    }
  }

  private void get(PendingCall call, ReadSite site, ByteString key) {
    refuseIfFutile(call);
    Replica replica = site.replica();
    GetResponse inMemory = options.separation() ? probe(call, site, key) : null;
    if (inMemory == null) {
      queue(call, replica, () -> answer(call, site, key, read(call, site, key)));
      return;
    }
    int bytes = inMemory.getValue().size();
    recent.add(replica.shardId(), key, bytes);
    if (bytes < options.longBytes()) {
      work.queues().servedShortRead();
      answer(call, site, key, inMemory);
    } else {
      call.reserveValues(Footprint.ofValue(bytes));
      work.submit(
          call,
          replica.shardId(),
          RequestClass.LONG_READ,
          bytes,
          () -> answer(call, site, key, inMemory));
    }
  }

  /**
   * A value's size is known only when it is read. A burst of gets whose values are all dropped
   * would keep the event loop copying, so after the first few the rest is refused unread.
   */
  private static void refuseIfFutile(PendingCall call) {
    if (call.account().wastedBytes().get() >= WASTED_BYTES) {
      throw new CallRefusedException(call.account().pool().overloaded());
    }
  }

  private void queue(PendingCall call, Replica replica, Runnable read) {
    work.submit(
        call,
        replica.shardId(),
        options.separation() ? RequestClass.DISK_READ : RequestClass.SHORT_READ,
        call.call().getSerializedSize(),
        read);
  }

  private void answer(PendingCall call, ReadSite site, ByteString key, GetResponse response) {
    if (site.lost(key) || site.overtaken(() -> ReadLocks.keysRead(call.call()))) {
      locator.moved(call, site.replica().shardId());
    } else if (site.tooOld()) {
      tookLong(call, site.replica().shardId());
    } else {
      call.answer(StreamReply.newBuilder().setGet(response));
    }
  }

  private void tookLong(PendingCall call, long shardId) {
    locator.notServed(call, shardId, CallErrors.tooStale(shardId, "the read took long"));
  }

  public void batchGet(PendingCall call) {
    BatchGetRequest request = call.call().getBatchGet();
    MemoryPool pool = call.account().pool();
    long maxKeys = pool.limit() / BYTES_PER_KEY;
    ErrorDetail fault =
        request.getKeysCount() > maxKeys
            ? CallErrors.tooManyKeys(request.getKeysCount(), maxKeys, pool)
            : limits.check(request);
    if (fault != null) {
      call.fail(fault);
      return;
    }
    if (request.getKeysCount() == 0) {
      call.answer(StreamReply.newBuilder().setBatchGet(BatchGetResponse.getDefaultInstance()));
      return;
    }
    if (call.header().getShardId() != 0) {
      for (ByteString key : request.getKeysList()) {
        if (locator.shardOf(call, key) == null) {
          return;
        }
      }
    }
    List<Routing.KeyGroup> groups = Routing.groupByShard(locator.map(), request.getKeysList());
    AtomicLong replyBytes = new AtomicLong();
    if (groups.size() == 1) {
      batchGetInShard(call, groups.get(0).shard(), replyBytes);
    } else if (work.admit(call)) {
      BiConsumer<PendingCall, Shard> read =
          (part, shard) ->
              work.run(part, shard.shardId(), () -> batchGetInShard(part, shard, replyBytes));
      // Half of a queue stays free for other calls.
      new BatchGather(call, groups, read, loops).start(Math.max(1, options.queueRequests() / 2));
    }
  }

  /** All keys of the call lie in one shard. */
  private void batchGetInShard(PendingCall call, Shard shard, AtomicLong replyBytes) {
    reads.whenReadable(
        call, shard, site -> batchGet(call, site, new BatchRead(call, site, replyBytes, recent)));
  }

  private void batchGet(PendingCall call, ReadSite site, BatchRead batch) {
    refuseIfFutile(call);
    if (!options.separation()) {
      readRest(call, site, batch);
      return;
    }
    boolean few = batch.values().length <= SHORT_KEYS;
    batch.probe(few ? options.longBytes() : 0);
    if (batch.needsFiles()) {
      readRest(call, site, batch);
    } else if (few && batch.bytes() < options.longBytes()) {
      work.queues().servedShortRead();
      answer(call, site, batch.values());
    } else {
      work.submit(
          call,
          site.replica().shardId(),
          RequestClass.LONG_READ,
          batch.bytes(),
          () -> probeRest(call, site, batch));
    }
  }

  private void probeRest(PendingCall call, ReadSite site, BatchRead batch) {
    batch.probe(Long.MAX_VALUE);
    if (batch.needsFiles()) {
      readRest(call, site, batch);
    } else {
      answer(call, site, batch.values());
    }
  }

  private void readRest(PendingCall call, ReadSite site, BatchRead batch) {
    queue(
        call,
        site.replica(),
        () -> {
          batch.readRest(work.queues());
          answer(call, site, batch.values());
        });
  }

  private void answer(PendingCall call, ReadSite site, @Nullable GetResponse[] values) {
    if (call.call().getBatchGet().getKeysList().stream().anyMatch(site::lost)
        || site.overtaken(() -> ReadLocks.keysRead(call.call()))) {
      locator.moved(call, site.replica().shardId());
    } else if (site.tooOld()) {
      tookLong(call, site.replica().shardId());
    } else {
      answer(call, values);
    }
  }

  /** Answers with the values; null stands for absent. */
  static void answer(PendingCall call, @Nullable GetResponse[] values) {
    BatchGetResponse.Builder response = BatchGetResponse.newBuilder();
    for (GetResponse value : values) {
      response.addValues(value == null ? ABSENT : value);
    }
    call.answer(StreamReply.newBuilder().setBatchGet(response));
  }

  /** What memory says; null when files must be asked. */
  static @Nullable GetResponse probe(PendingCall call, ReadSite site, ByteString key) {
    Probe probe = site.replica().engine().probe(ByteStrings.slice(key));
    if (probe instanceof Probe.Found found) {
      return response(call, site, found.value());
    }
    return probe instanceof Probe.Absent ? ABSENT : null;
  }

  private static GetResponse read(PendingCall call, ReadSite site, ByteString key) {
    GetResponse response =
        response(call, site, site.replica().engine().get(ByteStrings.slice(key)));
    call.reserveValues(Footprint.ofValue(response.getValue().size()));
    return response;
  }

  static GetResponse response(PendingCall call, ReadSite site, @Nullable VersionedValue value) {
    if (value == null) {
      return ABSENT;
    }
    return GetResponse.newBuilder()
        .setFound(true)
        .setValue(ByteStrings.byteString(value.value()))
        .setVersion(value.version())
        .setMillisLeft(site.millisLeft(call, value.expiresAt()))
        .build();
  }
}
