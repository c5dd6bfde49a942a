package io.silkkv.resp;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Keeps the jobs of one connection in order: it runs one {@link JobBatch} at a time, whose jobs all
 * take effect at one moment. To stay fast, a read takes along the reads behind it, and a write the
 * writes behind it and the reads between them.
 *
 * <p>Bounded by the {@link Connection}. Confined to the event loop.
 */
final class Pipeline {
  private final KeyQueues queues;
  private final Executor loop;
  private final LongSupplier nanos;
  private final Deque<Job> waiting = new ArrayDeque<>();
  private boolean running;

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
    if (!running && !waiting.isEmpty()) {
      running = true;
      // Not at once: the connection may have more commands to parse.
      loop.execute(waiting.element().kind == Job.Kind.READ ? this::read : this::write);
    }
  }

  private void read() {
    start(take(job -> job.kind == Job.Kind.READ));
  }

  private void write() {
    List<Job> jobs = take(job -> true);
    int end = jobs.size();
    // In the job batch, a read becomes a condition that can fail. Those at its end can run
    // afterwards.
    while (jobs.get(end - 1).kind == Job.Kind.READ) {
      waiting.addFirst(jobs.get(--end));
    }
    start(jobs.subList(0, end));
  }

  private List<Job> take(Predicate<Job> wanted) {
    var batch = new JobBatch();
    while (!waiting.isEmpty()
        && wanted.test(waiting.element())
        && batch.add(List.of(waiting.element()))) {
      waiting.remove();
    }
    return batch.jobs();
  }

  private void start(List<Job> jobs) {
    for (Job job : jobs) {
      if (progressNanos - job.waitingSinceNanos > 0) {
        job.waitingSinceNanos = progressNanos;
      }
    }
    queues.submit(jobs, () -> ended(jobs.getLast()));
  }

  private void ended(Job last) {
    running = false;
    if (!waiting.isEmpty() && last.madeProgress()) {
      progressNanos = nanos.getAsLong();
    }
    advance();
  }
}
