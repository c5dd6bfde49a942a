package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.v1.Session;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IoThreadsTest {
  private final FakeCluster cluster = new FakeCluster(1);
  private final AtomicLong nanos = new AtomicLong();

  /** The work of all threads, which the first one reports. */
  private final AtomicLong busyNanos = new AtomicLong();

  private final AtomicLong loops = new AtomicLong();

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void eachThreadHasItsOwnStreamAndSessionAndEachWriteIsAppliedOnce() {
    try (KvClient client = cluster.client(cluster.withUsualTimeouts().ioThreads(4), nanos::get)) {
      assertThat(sendersOfPuts(client)).isEqualTo(4);
      assertThat(cluster.node("n1").streams()).isEqualTo(4);
      assertThat(cluster.applied()).isEqualTo(1024);
      assertThat(client.get("k7").orElseThrow().valueText()).isEqualTo("v");
      assertThat(client.callsInFlight()).isZero();
    }
  }

  @Test
  void closingFailsTheCallsOfAllThreads() {
    cluster.script((node, call) -> FakeCluster.NO_REPLY);
    List<CompletableFuture<Long>> puts;
    try (KvClient client = cluster.client().ioThreads(4).build()) {
      puts = IntStream.range(0, 300).mapToObj(i -> client.async().put("k" + i % 200, "v")).toList();
    }

    puts.forEach(put -> assertThatThrownBy(put::join).hasCauseInstanceOf(KvException.Closed.class));
  }

  @Test
  void threadsJoinWhileTheOthersAreBusyAndRestAfterwards() {
    try (KvClient client = onDemand(3)) {
      for (int i = 0; i < 3; i++) {
        passSecond(100);
        assertThat(sendersOfPuts(client)).isOne();
      }
      // A worker gets calls only once it has connected.
      do {
        passSecond(2_000);
      } while (sendersOfPuts(client) < 3);

      passSecond(10);
      sendersOfPuts(client);
      passSecond(10);
      assertThat(sendersOfPuts(client)).isOne();
      assertThat(cluster.node("n1").streams()).isLessThanOrEqualTo(1 + 3);
    }
  }

  private void passSecond(long busyMillis) {
    busyNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(busyMillis));
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
  }

  /** Makes enough puts for one review of the load. */
  private long sendersOfPuts(KvClient client) {
    int before = cluster.sessions().size();
    IntStream.range(0, 1024)
        .mapToObj(i -> client.async().put("k" + i, "v"))
        .toList()
        .forEach(CompletableFuture::join);
    return cluster.sessions().stream().skip(before).map(Session::getClientId).distinct().count();
  }

  private KvClient onDemand(int threads) {
    ClientRuntime real = ClientRuntime.system(nanos::get, new Random(1));
    return new KvClient(
        ClientCore.start(
            cluster.client().threads(new ClientOptions.Threads(threads, true)).options(),
            new ClientRuntime(
                real.nanoTime(),
                real.random(),
                real.sessionIds(),
                this::loop,
                real.callbackThreads())));
  }

  private ClientLoop loop() {
    ClientLoop real = new NettyLoop();
    AtomicLong busy = loops.getAndIncrement() == 0 ? busyNanos : new AtomicLong();
    return (ClientLoop)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ClientLoop.class},
            (proxy, method, arguments) -> {
              try {
                return method.getName().equals("busyNanos")
                    ? busy.get()
                    : method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  void aRealLoopCountsTheTimeOfItsTasks() {
    ClientLoop loop = new NettyLoop();
    while (loop.busyNanos() == 0 && !Thread.currentThread().isInterrupted()) {
      CompletableFuture.runAsync(() -> {}, loop).join();
    }
    loop.shutdown();

    assertThat(loop.busyNanos()).isPositive();
  }
}
