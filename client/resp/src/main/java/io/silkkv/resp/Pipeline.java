package io.silkkv.resp;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Keeps the jobs of one connection in order. Consecutive reads run concurrently. A write waits for
 * all earlier jobs, and all later jobs wait for it. To stay fast, it takes along the writes behind
 * it and the reads between them, and they all take effect at one moment.
 *
 * <p>Bounded by the {@link Connection}. Confined to the event loop.
 */
final class Pipeline {
  private final KeyQueues queues;
  private final Executor loop;
  private final LongSupplier nanos;
  private final Deque<Job> waiting = new ArrayDeque<>();
  private int reading;
  private boolean writing;

  /** When a job last made progress. A long pipeline must not time out in its middle. */
  private long progressNanos;

  Pipeline(KeyQueues queues, Executor loop, LongSupplier nanos) {
    this.queues = queues;
    this.loop = loop;
    this.nanos = nanos;
    this.progressNanos = nanos.getAsLong();
  }

  CompletableFuture<Reply> submit(Job job) {
    job.waitingSinceNanos = nanos.getAsLong();
    waiting.add(job);
    advance();
    return job.reply;
  }

  private void advance() {
    while (!writing && !waiting.isEmpty() && waiting.element().kind == Job.Kind.READ) {
      reading++;
      start(List.of(waiting.remove()));
    }
    if (!writing && reading == 0 && !waiting.isEmpty()) {
      writing = true;
      // Not at once: the connection may have more commands to parse.
      loop.execute(this::write);
    }
  }

  private void write() {
    var fold = new Fold();
    while (!waiting.isEmpty() && fold.add(List.of(waiting.element()))) {
      waiting.remove();
    }
    List<Job> jobs = fold.jobs();
    int end = jobs.size();
    // In the fold, a read becomes a condition that can fail. Those at its end can run afterwards.
    while (jobs.get(end - 1).kind == Job.Kind.READ) {
      waiting.addFirst(jobs.get(--end));
    }
    start(jobs.subList(0, end));
  }

  private void start(List<Job> jobs) {
    for (Job job : jobs) {
      if (progressNanos - job.waitingSinceNanos > 0) {
        job.waitingSinceNanos = progressNanos;
      }
    }
    queues.submit(jobs, () -> ended(jobs.get(jobs.size() - 1)));
  }

  private void ended(Job last) {
    if (last.kind == Job.Kind.READ) {
      reading--;
    } else {
      writing = false;
    }
    if (!waiting.isEmpty() && last.madeProgress()) {
      progressNanos = nanos.getAsLong();
    }
    advance();
  }
}
