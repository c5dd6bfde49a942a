package io.silkkv.ops.it;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A client that makes one call after another through one node, and measures each. */
final class SteadyCalls implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofSeconds(20);

  /** So few calls that the slowest of two seconds is their p99. */
  private static final long REST_MILLIS = 40;

  record Call(long endMillis, long millis, boolean served) {}

  private final List<Call> calls = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  private SteadyCalls(Runnable call) {
    var _ =
        thread.scheduleWithFixedDelay(() -> measure(call), 0, REST_MILLIS, TimeUnit.MILLISECONDS);
  }

  static SteadyCalls puts(TestCluster cluster, String node, String key) {
    WriteRequest.Builder put = WriteRequest.newBuilder();
    put.addMutationsBuilder().getPutBuilder().setKey(ByteString.copyFromUtf8(key));
    return new SteadyCalls(() -> cluster.raw(node, DEADLINE).write(put.build()));
  }

  static SteadyCalls gets(TestCluster cluster, String node, String key) {
    GetRequest get = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return new SteadyCalls(() -> cluster.raw(node, DEADLINE).get(get));
  }

  private void measure(Runnable call) {
    long start = InstantSource.system().millis();
    boolean served = true;
    try {
      call.run();
    } catch (StatusRuntimeException e) {
      served = false;
    }
    long end = InstantSource.system().millis();
    calls.add(new Call(end, end - start, served));
  }

  long served() {
    return calls.stream().filter(Call::served).count();
  }

  long failed() {
    return calls.stream().filter(call -> !call.served()).count();
  }

  /** Waits until so many more calls have been served. */
  void awaitServed(int more) {
    long wanted = served() + more;
    TestCluster.within(Duration.ofMinutes(2)).until(() -> served() >= wanted);
  }

  Call slowest() {
    return calls.stream().max(Comparator.comparingLong(Call::millis)).orElseThrow();
  }

  @Override
  public void close() {
    thread.shutdown();
    TestCluster.within(DEADLINE.multipliedBy(3)).until(thread::isTerminated);
  }
}
