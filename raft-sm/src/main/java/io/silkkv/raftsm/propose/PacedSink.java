package io.silkkv.raftsm.propose;

import io.silkkv.raftsm.group.ApplyLag;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Paces a log while followers {@linkplain ApplyLag lag}: each entry holds the next one back for as
 * long as its bytes take at the allowed rate.
 *
 * <p>A lock is lost if its renewal comes late. So renewals have a {@link Bypass}, where they wait
 * only for each other. Thread-safe.
 */
public final class PacedSink implements ProposalSink, AutoCloseable {
  /**
   * The longest pause after an entry. More would be worse than the failover that it keeps short.
   */
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

  /**
   * The bytes per second that renewals may log however slow the followers are: those of some
   * thousand locks. There is a limit, because any client can give its writes that shape.
   */
  private static final long LEAST_RENEWAL_RATE = 256 << 10;

  private final ProposalSink log;
  private final Runnable askFollowers;
  private final ProposalThreads threads;
  private final Line ordinary;
  private final Line renewals;

  /** Never false again. */
  private volatile boolean closed;

  /**
   * @param allowedRate see {@link ApplyLag#allowedRate}
   * @param askFollowers brings that rate up to date while no entry does; must not wait
   */
  public PacedSink(
      ProposalSink log, LongSupplier allowedRate, Runnable askFollowers, ProposalThreads threads) {
    this.log = log;
    this.askFollowers = askFollowers;
    this.threads = threads;
    this.ordinary = new Line(allowedRate);
    this.renewals = new Line(() -> Math.max(LEAST_RENEWAL_RATE, allowedRate.getAsLong()));
  }

  /** Entries that wait for each other. */
  private final class Line {
    private final LongSupplier rate;
    private final HoldingSink waiting;

    Line(LongSupplier rate) {
      this.rate = rate;
      this.waiting = new HoldingSink(this::appendNow, threads);
    }

    private void appendNow(Proposal proposal) {
      log.append(proposal);
      if (rate.getAsLong() != ApplyLag.UNLIMITED) {
        pause(waiting.hold(), proposal.bytes().length, threads.now());
      }
    }

    /** Ends a lease when an entry is paid for. The rate may change meanwhile. */
    private void pause(HoldingSink.Lease lease, int bytes, long sinceNanos) {
      long nanos = TimeUnit.SECONDS.toNanos(bytes) / Math.max(1, rate.getAsLong());
      long left = Math.min(nanos, LONGEST_PAUSE.toNanos()) - (threads.now() - sinceNanos);
      int micros = (int) TimeUnit.NANOSECONDS.toMicros(Math.min(left, ApplyLag.TICK.toNanos()));
      if (micros <= 0 || closed) {
        lease.end();
        return;
      }
      if (left > ApplyLag.TICK.toNanos()) {
        askFollowers.run();
      }
      try {
        threads.after(micros, () -> pause(lease, bytes, sinceNanos));
      } catch (RejectedExecutionException shutDown) {
        lease.end();
      }
    }
  }

  @Override
  public void append(Proposal proposal) {
    ordinary.waiting.append(proposal);
  }

  @Override
  public long roundTripNanos() {
    return log.roundTripNanos();
  }

  @Override
  public Bypass bypass() {
    return new Bypass() {
      @Override
      public boolean isNeeded() {
        return ordinary.waiting.isHolding() || ordinary.rate.getAsLong() != ApplyLag.UNLIMITED;
      }

      @Override
      public long latestMillis() {
        return ordinary.waiting.firstHeldMillis();
      }

      @Override
      public void append(Proposal proposal) {
        renewals.waiting.append(proposal);
      }
    };
  }

  /** Ends the pacing: the timer of a node that stops may not. */
  @Override
  public void close() {
    closed = true;
    ordinary.waiting.close();
    renewals.waiting.close();
  }
}
