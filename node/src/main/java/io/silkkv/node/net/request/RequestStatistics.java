package io.silkkv.node.net.request;

import io.silkkv.raftsm.propose.LaneStatistics;
import io.silkkv.raftsm.queue.Waits;

/**
 * The statistics of one class of requests. Totals count from the start of the node.
 *
 * @param kind the class
 * @param waiting requests in queues
 * @param waitingBytes what they hold
 * @param running requests that a worker has, or for small writes none
 * @param served requests of the class that were executed, pages of scans each
 * @param waits how long they had waited, since their arrival at the node or since their last page
 * @param requeued requests that were queued again for a further turn
 * @param stolen requests that another class's worker took
 * @param refused requests that found no place
 */
public record RequestStatistics(
    RequestClass kind,
    int waiting,
    long waitingBytes,
    int running,
    long served,
    Waits waits,
    long requeued,
    long stolen,
    long refused) {

  /** Requests that were answered where they arrived. */
  static RequestStatistics direct(RequestClass kind, long served) {
    return new RequestStatistics(kind, 0, 0, 0, served, Waits.NONE, 0, 0, 0);
  }

  /** A class of writes: what waits here and what waits in the proposal queues of the led shards. */
  public RequestStatistics plus(LaneStatistics lanes) {
    return new RequestStatistics(
        kind,
        waiting + lanes.waiting(),
        waitingBytes + lanes.waitingBytes(),
        running,
        lanes.waits().count(),
        waits.plus(lanes.waits()),
        requeued,
        stolen,
        refused + lanes.refused());
  }
}
