package io.silkkv.node.serve.rpc;

import static io.silkkv.node.net.request.RequestClass.DISK_READ;
import static io.silkkv.node.net.request.RequestClass.LONG_READ;
import static io.silkkv.node.net.request.RequestClass.LONG_WRITE;
import static io.silkkv.node.net.request.RequestClass.SHORT_READ;
import static io.silkkv.node.serve.rpc.Requests.bytes;
import static io.silkkv.node.serve.rpc.Requests.getCall;
import static io.silkkv.node.serve.rpc.Requests.scan;
import static io.silkkv.node.serve.rpc.Requests.scanCall;
import static io.silkkv.node.serve.rpc.Requests.writeCall;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.net.request.RequestClass;
import io.silkkv.node.net.request.RequestOptions;
import io.silkkv.node.net.request.RequestStatistics;
import io.silkkv.node.serve.rpc.call.RequestPathOptions;
import io.silkkv.raftsm.propose.LaneStatistics;
import io.silkkv.raftsm.propose.WriteLanes;
import io.silkkv.raftsm.queue.Waits;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.RequestClassStatus;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which class serves which call, from the wire to the fake shard. */
class SeparationTest {
  private static final String LONG = "v".repeat(70 << 10);

  private TestCluster cluster;
  private TestCluster.Node node;
  private TestStream stream;

  @BeforeEach
  void start() throws Exception {
    use(TestCluster.of(1));
  }

  private void use(TestCluster started) {
    cluster = started;
    node = cluster.node(1);
    stream = node.stream();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void memoryAnswersShortReadsWithoutAQueue() throws Exception {
    cluster.shard(2).engine.put("a", "1");
    stream.send(getCall(1, "a"), getCall(2, "missing"));
    stream.next(2);

    // At least: the node reads the shard map now and then.
    assertThat(served(SHORT_READ)).isGreaterThanOrEqualTo(2);
    assertThat(waits(SHORT_READ)).isZero();
    assertThat(waits(LONG_READ)).isZero();
    assertThat(waits(DISK_READ)).isZero();
  }

  @Test
  void aLongValueInMemoryIsALongRead() throws Exception {
    cluster.shard(2).engine.put("a", LONG);
    StreamReply reply = stream.call(getCall(1, "a"));

    assertThat(reply.getGet().getValue().toStringUtf8()).isEqualTo(LONG);
    assertThat(waits(LONG_READ)).isEqualTo(1);
    assertThat(served(LONG_READ)).isEqualTo(1);
    assertThat(cluster.shard(2).engine.fileReads).as("no file is asked").hasValue(0);
  }

  @Test
  void manyShortValuesOfABatchAreALongRead() throws Exception {
    BatchGetRequest.Builder batch = BatchGetRequest.newBuilder();
    for (int i = 0; i < 10; i++) {
      cluster.shard(2).engine.put("a" + i, "v".repeat(8 << 10));
      batch.addKeys(bytes("a" + i));
    }
    stream.call(StreamCall.newBuilder().setCallId(1).setBatchGet(batch).build());

    assertThat(waits(LONG_READ)).isEqualTo(1);
  }

  @Test
  void aMissIsADiskRead() throws Exception {
    cluster.shard(2).engine.put("a", "1");
    cluster.shard(2).engine.inFiles = true;
    assertThat(stream.call(getCall(1, "a")).getGet().getFound()).isTrue();

    assertThat(waits(DISK_READ)).isEqualTo(1);
  }

  @Test
  void shortReadsAndLongReadsAreAnsweredWhileScansWaitForTheDisk() throws Exception {
    CountDownLatch gate = new CountDownLatch(1);
    cluster.shard(2).engine.put("a", "1");
    cluster.shard(2).engine.put("b", LONG);
    cluster.shard(2).engine.readGate = gate;
    for (int i = 0; i < 8; i++) {
      stream.send(scanCall(100 + i, scan("", "m")));
    }
    assertThat(stream.call(getCall(1, "a")).getCallId()).isEqualTo(1);
    assertThat(stream.call(getCall(2, "b")).getCallId()).isEqualTo(2);
    gate.countDown();
    assertThat(stream.next(8)).allMatch(StreamReply::hasScan);
  }

  @Test
  void aPageOfAScanTakesSeveralTurnsAndIsComplete() throws Exception {
    for (int i = 0; i < 100; i++) {
      cluster.shard(2).engine.put(String.format("k%03d", i), "v".repeat(100));
    }
    ScanPage page = stream.call(scanCall(1, scan("", "m"))).getScan();

    assertThat(page.getEntriesCount()).isEqualTo(100);
    // Turns of 1000 bytes, 10 entries each.
    assertThat(statistics(DISK_READ).requeued()).isBetween(8L, 100L);
    assertThat(cluster.shard(2).engine.openViews).hasValue(0);
  }

  @Test
  void aLongWriteGoesThroughItsWorkerAndAShortOneDoesNot() throws Exception {
    stream.call(writeCall(1, "a", "1"));
    assertThat(waits(LONG_WRITE)).isZero();

    assertThat(stream.call(writeCall(2, "a", LONG)).getWrite().getApplied()).isTrue();
    assertThat(waits(LONG_WRITE)).isEqualTo(1);
  }

  @Test
  void theStatusShowsAllClassesAndTheLanesOfTheLogs() {
    cluster.shard(2).lanes =
        new WriteLanes(
            new LaneStatistics(3, 300, 1, new Waits(7, 8_000, 5_000), 2, 4), LaneStatistics.NONE);

    List<RequestClassStatus> classes =
        node.admin().getNodeStatus(GetNodeStatusRequest.getDefaultInstance()).getRequestsList();

    assertThat(classes)
        .extracting(RequestClassStatus::getName)
        .containsExactly("SHORT_WRITE", "SHORT_READ", "LONG_WRITE", "LONG_READ", "DISK_READ");
    RequestClassStatus writes = classes.get(0);
    assertThat(writes.getWaiting()).isEqualTo(3);
    assertThat(writes.getWaitingBytes()).isEqualTo(300);
    assertThat(writes.getServed()).isEqualTo(7);
    assertThat(writes.getWaitedMicros()).isEqualTo(8);
    assertThat(writes.getLongestWaitMicros()).isEqualTo(5);
    assertThat(writes.getRefused()).isEqualTo(2);
  }

  @Test
  void withoutSeparationAShortReadWaitsForScans() throws Exception {
    stop();
    RequestOptions alike =
        new RequestOptions(false, 64 << 10, 1, 1, 1, 16, 16 << 20, 1000, Duration.ofMillis(1));
    use(
        new TestCluster(
            1,
            options ->
                RequestPathOptions.of(options.limits(), alike, options.views(), Duration.ZERO)));
    CountDownLatch gate = new CountDownLatch(1);
    cluster.shard(2).engine.put("a", "1");
    cluster.shard(2).engine.readGate = gate;
    for (int i = 0; i < 3; i++) {
      stream.send(scanCall(100 + i, scan("", "m")));
    }
    stream.send(getCall(1, "a"));
    // An answer to a later call shows that the get was taken and not answered.
    assertThat(stream.call(writeCall(2, "b", "1")).getCallId()).isEqualTo(2);
    gate.countDown();

    List<Long> ids = new ArrayList<>();
    stream.next(4).forEach(reply -> ids.add(reply.getCallId()));
    assertThat(ids).contains(1L, 100L, 101L, 102L);
    assertThat(waits(SHORT_READ)).isPositive();
    assertThat(statistics(DISK_READ).requeued()).as("pages are not cut").isZero();
  }

  private RequestStatistics statistics(RequestClass kind) {
    return node.services.requests().stream()
        .filter(statistics -> statistics.kind() == kind)
        .findFirst()
        .orElseThrow();
  }

  private long waits(RequestClass kind) {
    return figure(kind, statistics -> statistics.waits().count());
  }

  private long served(RequestClass kind) {
    return figure(kind, RequestStatistics::served);
  }

  private long figure(RequestClass kind, ToLongFunction<RequestStatistics> figure) {
    return figure.applyAsLong(statistics(kind));
  }
}
