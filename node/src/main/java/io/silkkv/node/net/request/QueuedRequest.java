package io.silkkv.node.net.request;

import io.silkkv.raftsm.queue.Caller;
import org.jspecify.annotations.Nullable;

/** A request that waits for a worker. One thread at a time works on it. */
public abstract class QueuedRequest {
  private final long arrivalNanos;

  /**
   * @param arrivalNanos when it reached the node. That gives it its place in a queue
   */
  protected QueuedRequest(long arrivalNanos) {
    this.arrivalNanos = arrivalNanos;
  }

  final long arrivalNanos() {
    return arrivalNanos;
  }

  /** Bytes that it holds while it waits: of the request, or of the value that was found for it. */
  protected abstract long bytes();

  /** Connections share a worker evenly. */
  protected @Nullable Object connection() {
    return null;
  }

  /** Who waits for it; null if it is served however long it has waited. */
  protected @Nullable Caller caller() {
    return null;
  }

  /** Whether a queue is twice as long for it, because it is urgent or its connection is light. */
  protected boolean mayOverfill() {
    return false;
  }

  /**
   * Works on it, on a worker. Must not throw; what goes wrong is its answer.
   *
   * @return what to do next
   */
  protected abstract Next run();

  /** There is no place for it. To be answered OVERLOADED; called by whoever queued it. */
  protected abstract void refused(String why);

  /** Its answer would come too late for its {@link #caller}. It is not run. */
  protected void shed(long retryMillis) {
    refused("it would wait too long");
  }

  /** The node stops before its turn has come. */
  protected abstract void stopped();

  /** What becomes of a request after a worker had it. */
  public enum Next {
    /** It is answered, or somebody else will answer it. */
    DONE,
    /** Its page is full: the rest waits behind what is there now. */
    LATER
  }

  /** For statistics; null while it was never queued. */
  @Nullable RequestClass kind;

  /** Since when it waits for its present turn. */
  long sinceNanos;

  /** Once it is to be shed, when it may come again; else negative. */
  long retryMillis = -1;

  /** Order of requests that wait since the same moment. */
  long number;
}
