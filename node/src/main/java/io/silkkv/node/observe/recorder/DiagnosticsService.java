package io.silkkv.node.observe.recorder;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.DiagnosticsGrpc;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Recording;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * {@code silkkv.v1.Diagnostics}: answers from the node's {@link FlightRecorder}. Files are read on
 * a worker of the control loop, so a stalled disk holds up nothing else. Thread-safe.
 */
public final class DiagnosticsService extends DiagnosticsGrpc.DiagnosticsImplBase {
  /** Requests that wait for the files, which are read for one at a time. */
  private static final int MAX_WAITING = 16;

  private static final long LONGEST_MILLIS = Duration.ofDays(36_500).toMillis();

  private final FlightRecorder recorder;
  private final Supplier<Map<String, String>> settings;
  private final InstantSource clock;
  private final Executor reader;
  private final Semaphore waiting = new Semaphore(MAX_WAITING);

  public DiagnosticsService(
      FlightRecorder recorder, Supplier<Map<String, String>> settings, ControlLoop loop) {
    this.recorder = recorder;
    this.settings = settings;
    this.clock = loop.platform().wallClock();
    this.reader = loop.serialExecutor();
  }

  @Override
  public void getRecording(GetRecordingRequest request, StreamObserver<Recording> out) {
    long now = clock.millis();
    if (request.getFromMillisAgo() <= request.getToMillisAgo()) {
      // Callers compare clocks by such a call, so it must not wait.
      answer(Recording.newBuilder(), request, now, out);
    } else if (recorder.remembers(now - bounded(request.getFromMillisAgo()))) {
      // The console's live curves wait neither for a disk nor for the reading of a day.
      answer(read(request, now), request, now, out);
    } else if (!waiting.tryAcquire()) {
      out.onError(
          KvErrors.toStatus(
              KvErrors.overloaded(MAX_WAITING + " requests wait for this node's recording")));
    } else {
      reader.execute(() -> {
        try {
          answer(read(request, now), request, now, out);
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
    return excerpt.recording().setGaps(gaps);
  }

  private static long bounded(long millisAgo) {
    return Math.max(-LONGEST_MILLIS, Math.min(LONGEST_MILLIS, millisAgo));
  }

  private void answer(
      Recording.Builder found,
      GetRecordingRequest request,
      long now,
      StreamObserver<Recording> out) {
    if (request.getWithSettings()) {
      found.putAllSettings(settings.get());
    }
    out.onNext(found.setNowMillis(now).setKeysShown(true).build());
    out.onCompleted();
  }
}
