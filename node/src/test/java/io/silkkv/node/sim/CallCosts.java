package io.silkkv.node.sim;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.silkkv.raftsm.sim.Processor;
import io.silkkv.v1.StreamRequest;

/**
 * Makes a node's event loop spend time on each call that it reads. A stream asks for one message at
 * a time, so streams take turns, and their other messages wait as they would in a socket.
 */
record CallCosts(Processor processor) implements ServerInterceptor {
  /** The thread of {@link SimulatedMachine#loops}, whose other tasks wait behind the calls. */
  private static final String LOOP = "grpc";

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      @Override
      public void onMessage(Q message) {
        int calls = message instanceof StreamRequest packed ? packed.getCallsCount() : 1;
        afterReading(calls, () -> super.onMessage(message));
      }

      @Override
      public void onHalfClose() {
        afterReading(0, super::onHalfClose);
      }

      @Override
      public void onCancel() {
        afterReading(0, super::onCancel);
      }

      @Override
      public void onComplete() {
        afterReading(0, super::onComplete);
      }
    };
  }

  private void afterReading(int calls, Runnable event) {
    processor.run(
        LOOP, processor.costs().perCall().multipliedBy(calls), Context.current().wrap(event));
  }
}
