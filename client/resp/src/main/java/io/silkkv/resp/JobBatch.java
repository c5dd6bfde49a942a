package io.silkkv.resp;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The jobs that are coalesced into one round, in the order in which they take effect. Not
 * thread-safe.
 */
final class JobBatch {
  /** Unless its first job alone has more. */
  static final int MAX_KEYS = 512;

  private static final int MAX_JOBS = 1024;

  /** Of the requests. A job batch within one shard should fit into one log entry. */
  private static final int MAX_BYTES = 1 << 20;

  private final List<Job> jobs = new ArrayList<>();
  private final Set<String> keys = new HashSet<>();
  private long bytes;

  /** The distinct keys of some jobs. */
  static List<String> keysOf(List<Job> jobs) {
    if (jobs.size() == 1) {
      return jobs.get(0).keys;
    }
    Set<String> keys = new LinkedHashSet<>(2 * jobs.size());
    jobs.forEach(job -> keys.addAll(job.keys));
    return new ArrayList<>(keys);
  }

  static boolean onlyRead(List<Job> jobs) {
    for (Job job : jobs) {
      if (job.kind != Job.Kind.READ) {
        return false;
      }
    }
    return true;
  }

  List<Job> jobs() {
    return jobs;
  }

  /** Appends all of the jobs, or none if they do not fit. An empty job batch takes any. */
  boolean add(List<Job> more) {
    int newKeys = 0;
    long newBytes = 0;
    for (Job job : more) {
      int before = newKeys;
      for (String key : job.keys) {
        newKeys += keys.contains(key) ? 0 : 1;
      }
      // A round writes each key once, however many jobs change it.
      newBytes += newKeys > before ? job.bytes : 0;
    }
    boolean fits =
        jobs.isEmpty()
            || (jobs.get(0).kind != Job.Kind.WATCH
                && more.get(0).kind != Job.Kind.WATCH
                && jobs.size() + more.size() <= MAX_JOBS
                && (newKeys == 0
                    || (keys.size() + newKeys <= MAX_KEYS && bytes + newBytes <= MAX_BYTES)));
    if (fits) {
      jobs.addAll(more);
      more.forEach(job -> keys.addAll(job.keys));
      bytes += newBytes;
    }
    return fits;
  }
}
