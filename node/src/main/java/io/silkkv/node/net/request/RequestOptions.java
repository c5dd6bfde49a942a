package io.silkkv.node.net.request;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * How requests are told apart, and how many may wait.
 *
 * @param separation whether classes have workers of their own. Without it every read takes its turn
 *     with all others, whatever it costs: the system that SILK+ is compared with
 * @param longBytes a value, a reply or a write is long from this many bytes on
 * @param longWriteWorkers workers that prefer LONG_WRITE; 1 or more, as for the other two
 * @param longReadWorkers workers that prefer LONG_READ
 * @param diskReadWorkers workers that prefer DISK_READ
 * @param queueRequests most requests that wait for one worker
 * @param queueBytes most bytes that they hold together
 * @param scanBytes a scan yields after it has read this many bytes
 * @param scanTime or after this time
 */
public record RequestOptions(
    boolean separation,
    int longBytes,
    int longWriteWorkers,
    int longReadWorkers,
    int diskReadWorkers,
    int queueRequests,
    long queueBytes,
    int scanBytes,
    Duration scanTime) {

  /** What a node uses unless it is told otherwise. */
  public static final RequestOptions DEFAULT =
      new RequestOptions(true, 64 << 10, 1, 1, 4, 256, 16L << 20, 64 << 10, Duration.ofMillis(1));

  /** Checks that nothing is bounded by zero. */
  public RequestOptions {
    if (longBytes < 1
        || longWriteWorkers < 1
        || longReadWorkers < 1
        || diskReadWorkers < 1
        || queueRequests < 1
        || queueBytes < 1
        || scanBytes < 1
        || scanTime.isNegative()
        || scanTime.isZero()) {
      throw new IllegalArgumentException(
          "workers, queues, pages and the size that is long must be 1 or more: "
              + List.of(
                  longBytes,
                  longWriteWorkers,
                  longReadWorkers,
                  diskReadWorkers,
                  queueRequests,
                  queueBytes,
                  scanBytes,
                  scanTime));
    }
  }

  /** The class of each worker's queue. */
  List<RequestClass> affinities() {
    List<RequestClass> all = new ArrayList<>();
    all.addAll(Collections.nCopies(longWriteWorkers, RequestClass.LONG_WRITE));
    all.addAll(Collections.nCopies(longReadWorkers, RequestClass.LONG_READ));
    all.addAll(Collections.nCopies(diskReadWorkers, RequestClass.DISK_READ));
    if (!separation) {
      // As many workers, but all alike.
      Collections.fill(all, RequestClass.DISK_READ);
    }
    return all;
  }

  /** Whether a write of so many bytes waits for a worker before it goes to the log. */
  public boolean queuesWrite(int bytes) {
    return separation && bytes >= longBytes;
  }

  /** The class as which a request is queued. */
  RequestClass queuedAs(RequestClass kind) {
    return separation ? kind : RequestClass.DISK_READ;
  }
}
