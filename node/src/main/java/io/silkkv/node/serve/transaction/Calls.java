package io.silkkv.node.serve.transaction;

import com.google.protobuf.UnsafeByteOperations;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.v1.PartRequest;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The way into this node's request path, which finds shards and leaders. Thread-safe. */
public interface Calls {
  /** Never fails. May complete on the thread that applies a log. */
  CompletableFuture<Answer> send(StreamCall call);

  default CompletableFuture<Answer> send(TransactionStep step, PartRequest.Builder rest) {
    rest.setStep(UnsafeByteOperations.unsafeWrap(StepCodec.encode(step)));
    return send(StreamCall.newBuilder().setPart(rest).build());
  }

  default CompletableFuture<Answer> send(TransactionStep step) {
    return send(step, PartRequest.newBuilder());
  }

  /** Calls for a client. They share the deadline and the memory of its call. */
  interface ForClient extends Calls {
    /** For each of them. */
    RequestHeader header();

    /** Since the call arrived at this node. */
    long ageNanos();

    /** How much longer the call may wait for locks; see {@link LockWaitBudget}. */
    long waitBudgetNanos();

    /** The event loop of its connection. */
    Executor loop();
  }
}
