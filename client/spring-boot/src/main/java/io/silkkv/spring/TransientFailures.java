package io.silkkv.spring;

import io.silkkv.client.KvException;

/** Sorts the client's failures for the locks, which wait longer than one call's deadline. */
final class TransientFailures {
  private TransientFailures() {}

  /** Whether the same call may succeed later, with no change on the caller's side. */
  static boolean isTransient(KvException failure) {
    // Such a cause says that another cluster has taken the place of the client's.
    return (failure instanceof KvException.DeadlineExceeded
            && !(failure.getCause() instanceof KvException.InvalidRequest))
        || failure instanceof KvException.Overloaded
        || failure instanceof KvException.Unavailable
        || failure instanceof KvException.SessionExpired
        || failure instanceof KvException.NodeFault;
  }
}
