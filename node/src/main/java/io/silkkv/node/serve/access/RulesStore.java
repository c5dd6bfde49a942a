package io.silkkv.node.serve.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Channel;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.node.cluster.map.MetaStore;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.AccessGrpc;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.RefreshRulesRequest;
import io.silkkv.v1.RefreshRulesResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules in the meta shard. One batch writes both keys, so that polling reads only the small
 * one. Calls without a future block, and fail with a {@link CompletionException}.
 *
 * <pre>
 * "access/rules"   = silkkv.v1.AccessRules
 * "access/version" = its version, in decimal digits
 * </pre>
 *
 * @param nodes the channel to a node, by its id
 */
public record RulesStore(
    MetaStore meta, ShardMapHolder maps, Function<String, Channel> nodes, Platform platform) {
  private static final Logger LOG = LoggerFactory.getLogger(RulesStore.class);
  private static final ByteString RULES = ByteString.copyFromUtf8("access/rules");
  private static final ByteString VERSION = ByteString.copyFromUtf8("access/version");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** A node that hangs delays each change by this much. */
  private static final long REFRESH_SECONDS = 2;

  /** 0 when no rules are stored. */
  CompletableFuture<Long> version() {
    return meta.read(VERSION)
        .thenApply(stored -> stored.map(text -> Long.parseLong(text.toStringUtf8())).orElse(0L));
  }

  /**
   * @param executor parses them
   */
  CompletableFuture<Optional<AccessRules>> read(Executor executor) {
    return meta.read(RULES).thenApplyAsync(stored -> stored.map(RulesStore::parse), executor);
  }

  private static AccessRules parse(ByteString stored) {
    try {
      return AccessRules.parseFrom(stored);
    } catch (InvalidProtocolBufferException e) {
      throw new CompletionException(e);
    }
  }

  /** The node that leads; null when this one does not know. */
  @Nullable String leaderNode() {
    String peer = meta.leaderPeerId();
    return maps.map().nodes().stream()
        .filter(node -> node.peerId().equals(peer))
        .map(NodeInfo::nodeId)
        .findAny()
        .orElse(null);
  }

  /** Stores rules; false when the stored version is not the expected one. */
  boolean compareAndSet(long expected, AccessRules next) {
    Slice key = slice(VERSION);
    Condition unchanged =
        expected == 0
            ? new Condition.Absent(key)
            : new Condition.ValueEquals(key, slice(digits(expected)));
    WriteBatch both = new WriteBatch();
    records(next).forEach((name, value) -> both.put(slice(name), slice(value)));
    return await(meta.compareAndSet(unchanged, both));
  }

  /** The keys and values that hold rules, in a fixed order. */
  static Map<ByteString, ByteString> records(AccessRules rules) {
    Map<ByteString, ByteString> records = new LinkedHashMap<>();
    records.put(VERSION, digits(rules.getVersion()));
    records.put(RULES, rules.toByteString());
    return records;
  }

  /** Does nothing unless this node leads. */
  void storeIfNewer(AccessRules copy) {
    if (!meta.ledHere()) {
      return;
    }
    try {
      long stored = await(version());
      if (stored < copy.getVersion() && compareAndSet(stored, copy)) {
        LOG.warn("The meta shard had lost changes of users and roles; stored a node's copy");
      }
    } catch (CompletionException e) {
      LOG.debug("a node's copy of users and roles was not stored; it will come again", e);
    }
  }

  /** The answers of all nodes, by node id. Does not block. */
  Map<String, Future<RefreshRulesResponse>> tellAll(RefreshRulesRequest request) {
    Map<String, Future<RefreshRulesResponse>> asked = new TreeMap<>();
    for (NodeInfo node : maps.map().nodes()) {
      asked.put(
          node.nodeId(),
          AccessGrpc.newFutureStub(nodes.apply(node.nodeId()))
              .withDeadlineAfter(REFRESH_SECONDS, TimeUnit.SECONDS)
              .refreshRules(request));
    }
    return asked;
  }

  private static ByteString digits(long version) {
    return ByteString.copyFromUtf8(Long.toString(version));
  }

  private static Slice slice(ByteString bytes) {
    return Slice.wrap(bytes.toByteArray());
  }

  <T> T await(Future<T> work) {
    try {
      return platform.await(work, TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CompletionException(e);
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (TimeoutException e) {
      throw new CompletionException(e);
    }
  }
}
