package io.silkkv.node.recorder;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.access.Caller;
import io.silkkv.node.diagnosis.Intervals;
import io.silkkv.node.diagnosis.KeyMask;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.DiagnosticsGrpc;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * {@code silkkv.v1.Diagnostics}: feeds the node's {@link Recorder}, and answers from it. Files are
 * written and read on workers of the control loop, so a stalled disk holds up nothing else.
 * Thread-safe.
 */
public final class DiagnosticsService extends DiagnosticsGrpc.DiagnosticsImplBase {
  /** Requests that wait for the files, which are read for one at a time. */
  private static final int MOST_WAITING = 16;

  private static final long LONGEST_MILLIS = Duration.ofDays(36_500).toMillis();

  /** A stopping node waits this long for its last record. */
  private static final Duration LAST_WRITE = Duration.ofMillis(500);

  private final Recorder recorder;
  private final Pulse pulse;
  private final BooleanSupplier diskFull;
  private final Supplier<Map<String, String>> settings;
  private final ControlLoop loop;
  private final InstantSource clock;
  private final Executor reader;
  private final Executor writer;
  private final Semaphore waiting = new Semaphore(MOST_WAITING);

  /** Taken while a write is due or under way. */
  private final Semaphore writing = new Semaphore(1);

  /** Whether the last interval has been recorded. Confined to the loop. */
  private boolean stopped;

  /**
   * @param diskFull while it is, the reserve is left to compactions
   */
  public DiagnosticsService(
      Recorder recorder,
      Pulse pulse,
      BooleanSupplier diskFull,
      Supplier<Map<String, String>> settings,
      ControlLoop loop) {
    this.recorder = recorder;
    this.pulse = pulse;
    this.diskFull = diskFull;
    this.settings = settings;
    this.loop = loop;
    this.clock = loop.platform().wallClock();
    this.reader = loop.lane();
    this.writer = loop.lane();
  }

  /** Begins to record. */
  public void start() {
    loop.every("pulse", Intervals.PERIOD, () -> record(false));
  }

  private void record(boolean last) {
    if (stopped) {
      return;
    }
    stopped = last;
    Interval.Builder interval = pulse.take(loop.nanoTime().getAsLong());
    if (interval == null && last) {
      interval = Interval.newBuilder();
    }
    if (interval != null) {
      recorder.end(interval.setEndMillis(clock.millis()).setStopped(last));
    }
    if (recorder.hasUnwritten() && !diskFull.getAsBoolean() && writing.tryAcquire()) {
      writer.execute(
          () -> {
            try {
              recorder.write();
            } finally {
              writing.release();
            }
          });
    }
  }

  /** Records the interval that a stop cuts short, with the events of the stop. */
  public void finish() {
    CompletableFuture<Void> written =
        CompletableFuture.runAsync(() -> record(true), loop::execute)
            .thenRunAsync(() -> {}, writer);
    loop.awaitOrGoOn("writing the recording", written, LAST_WRITE);
  }

  @Override
  public void getRecording(GetRecordingRequest request, StreamObserver<Recording> out) {
    long now = clock.millis();
    Caller caller = Caller.current();
    boolean admin = caller == null || caller.isAdmin();
    if (request.getFromMillisAgo() <= request.getToMillisAgo()) {
      // Callers compare clocks by such a call, so it must not wait.
      answer(Recording.newBuilder(), request, now, admin, out);
    } else if (!waiting.tryAcquire()) {
      out.onError(
          KvErrors.toStatus(
              KvErrors.overloaded(MOST_WAITING + " requests wait for this node's recording")));
    } else {
      reader.execute(
          () -> {
            try {
              answer(read(request, now), request, now, admin, out);
            } finally {
              waiting.release();
            }
          });
    }
  }

  private Recording.Builder read(GetRecordingRequest request, long now) {
    long from = now - bounded(request.getFromMillisAgo());
    long to = now - bounded(request.getToMillisAgo());
    Excerpt excerpt = new Excerpt(from, to, request);
    String gaps = recorder.read(from, to, excerpt);
    return excerpt
        .recording()
        .setGaps(
            diskFull.getAsBoolean() ? "it keeps only five minutes while its disk is full" : gaps);
  }

  private static long bounded(long millisAgo) {
    return Math.max(-LONGEST_MILLIS, Math.min(LONGEST_MILLIS, millisAgo));
  }

  private void answer(
      Recording.Builder found,
      GetRecordingRequest request,
      long now,
      boolean admin,
      StreamObserver<Recording> out) {
    if (request.getWithSettings()) {
      found.putAllSettings(settings.get());
    }
    Recording recording = found.setNowMillis(now).setKeysShown(true).build();
    out.onNext(admin ? recording : KeyMask.masked(recording));
    out.onCompleted();
  }
}
