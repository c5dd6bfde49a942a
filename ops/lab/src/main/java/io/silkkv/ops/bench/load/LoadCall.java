package io.silkkv.ops.bench.load;

import io.silkkv.ops.bench.load.data.LoadOp;
import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.data.Oracle;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One operation on its way. Its bytes are made before it is due, and its answer is checked after
 * the time was taken, so that neither is in its latency. For one thread at a time.
 */
final class LoadCall {
  private final LoadOp operation;
  private final Oracle oracle;
  private final byte[] key;
  private final Oracle.@Nullable Write write;
  private Oracle.@Nullable Read read;
  private byte @Nullable [] found;

  LoadCall(LoadOp operation, long number, Oracle oracle) {
    this.operation = operation;
    this.oracle = oracle;
    this.key = oracle.key(operation.key());
    this.write =
        operation.kind() == OpKind.PUT
            ? oracle.beginPut(operation.key(), number, operation.valueBytes())
            : null;
  }

  OpKind kind() {
    return operation.kind();
  }

  /** Runs it to its end. */
  void run(LoadTarget target) throws Exception {
    if (write != null) {
      target.put(key, write.value());
    } else {
      read = oracle.beginRead(operation.key());
      found = target.get(key);
    }
  }

  /** Sends it; the future ends when it is done. */
  CompletableFuture<?> start(AsyncLoadTarget target) {
    if (write != null) {
      return target.put(key, write.value());
    }
    read = oracle.beginRead(operation.key());
    return target.get(key).thenAccept(value -> found = value);
  }

  /** It succeeded: tells the oracle. */
  void judge() {
    if (write != null) {
      write.acknowledged();
    }
    if (read != null) {
      read.answered(found);
    }
  }

  /** It failed: a write may have happened or may yet. */
  void failed() {
    if (read != null) {
      read.failed();
    }
  }
}
