package io.silkkv.node.serve.rpc.write;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.node.net.request.RequestQueues;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.router.Routing;
import io.silkkv.v1.Condition;
import io.silkkv.v1.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Brings what applying a write looks up into the cache. All shards of the group wait while an entry
 * is applied, so that is no time to read a file, or to find it damaged.
 *
 * @param noSpace why the shard's disks are full; empty when they are not
 */
record Prefetch(PendingCall call, StorageEngine engine, String noSpace) {
  /** A probe may copy a large value: more of them would hold up the event loop. */
  private static final int MAX_PROBES = 8;

  /** Values up to this size may be touched on a full disk, so that locks can be renewed there. */
  private static final int SMALL_TOUCH_BYTES = 4 << 10;

  /** The log rejects a write that touches more. */
  private static final long MAX_TOUCHED_BYTES = 4 << 20;

  /**
   * Whether {@link #run} has anything to do for the keys that the write looks up. Reads no file.
   */
  boolean isNeeded(List<ByteString> keys) {
    return !noSpace.isEmpty()
        || keys.size() > MAX_PROBES
        || keys.stream()
            .anyMatch(key -> engine.probe(ByteStrings.slice(key)) instanceof Probe.Unknown);
  }

  /**
   * Reads files, for several keys at once. It fetches only the values that apply needs, because a
   * small request may name gigabytes of them.
   *
   * @throws CallRefusedException for the touch of a large value on a full disk
   */
  void run(RequestQueues workers) {
    List<Runnable> reads = new ArrayList<>();
    WriteCommands.keyConditions(call.write())
        .forEach(condition -> reads.add(() -> read(condition)));
    workers.readTogether(List.copyOf(reads));
    // Afterwards, because mutations mostly name the same keys, whose blocks are cached by now.
    reads.clear();
    AtomicLong touchedBytes = new AtomicLong();
    for (Mutation mutation : call.write().getMutationsList()) {
      if (WriteCommands.readsItsKey(mutation)) {
        reads.add(() -> read(mutation, touchedBytes));
      }
    }
    workers.readTogether(reads);
  }

  private void read(Condition condition) {
    int length = lengthOf(condition.getKey());
    if (condition.hasValueEquals() && length == condition.getValueEquals().size()) {
      fetch(condition.getKey());
    }
  }

  private void read(Mutation mutation, AtomicLong touchedBytes) {
    int length = lengthOf(Routing.key(mutation));
    if (mutation.hasTouch() && length > 0) {
      if (length > SMALL_TOUCH_BYTES && !noSpace.isEmpty()) {
        throw new CallRefusedException(CallErrors.diskFull(noSpace));
      }
      if (touchedBytes.addAndGet(length) <= MAX_TOUCHED_BYTES) {
        fetch(Routing.key(mutation));
      }
    }
  }

  /** Caches the key's block. Negative when the key is absent, or nobody waits for the call. */
  private int lengthOf(ByteString key) {
    KeyMetadata found = call.isAnswered() ? null : engine.metadata(ByteStrings.slice(key));
    return found == null ? -1 : found.valueBytes();
  }

  private void fetch(ByteString key) {
    var _ = engine.get(ByteStrings.slice(key));
  }
}
