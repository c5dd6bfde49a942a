package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The clock moves only when a test moves it. */
class KvLockTest {
  private static final Duration TTL = Duration.ofMillis(300);
  private static final LockOptions LOCK = LockOptions.key("lock").ttl(TTL);

  private final FakeCluster cluster = new FakeCluster(1, "m");
  private final AtomicLong nanos = new AtomicLong();
  private final KvClient client = cluster.client(nanos::get);
  private final KvClient other = cluster.client(nanos::get);

  @AfterEach
  void stop() {
    client.close();
    other.close();
    cluster.close();
  }

  @Test
  void aWaiterGetsAHigherTokenAfterTheRelease() {
    KvLock first = client.lock(LOCK);
    CompletableFuture<KvLock> waiter = other.async().lock(LOCK);
    assertThat(other.tryLock("lock")).isEmpty();
    assertThat(client.tryLock("lock")).as("not reentrant").isEmpty();
    assertThat(waiter).isNotDone();

    assertThat(first.release().join()).isTrue();

    assertThat(waiter.join().token()).isGreaterThan(first.token());
    assertThat(first.isHeld()).isFalse();
    assertThat(first.release().join()).isFalse();
    assertThatThrownBy(first.lost()::join).isInstanceOf(CancellationException.class);
  }

  @Test
  void aRenewedLockOutlastsItsTtlAndStillGuardsWrites() {
    KvLock lock = client.lock(LOCK);
    for (int i = 0; i < 5; i++) {
      passAThird(List.of(lock));
    }

    assertThat(lock.isHeld()).isTrue();
    assertThat(client.write(KvBatch.create().ifHeld(lock).put("a", "1")).applied()).isTrue();
  }

  @Test
  void aFormerHolderCanNeitherWriteNorRenewNorRelease() {
    KvLock renewing = client.lock(LOCK);
    cluster.expire("lock");
    KvLock releasing = client.lock(LOCK);
    cluster.expire("lock");
    KvLock current = other.lock(LOCK.ttl(Duration.ofDays(1)));

    assertThat(client.write(KvBatch.create().ifHeld(renewing).put("a", "1")).applied()).isFalse();
    assertThat(releasing.release().join()).isFalse();
    pass(100);

    assertThat(renewing.lost().join()).contains("deleted or overwritten");
    assertThat(other.get("lock").orElseThrow().version()).isEqualTo(current.token());
  }

  @Test
  void aRenewalCountsFromWhenItWasSent() {
    KvLock lock = client.lock(LOCK);
    delayRenewals(150);
    passAThird(List.of(lock));

    nanos.set(TimeUnit.MILLISECONDS.toNanos(100 + 269));
    assertThat(lock.isHeld()).isTrue();
    pass(1);
    assertThat(lock.isHeld()).isFalse();
    assertThat(lock.lost().join()).contains("not renewed in time");
  }

  @Test
  void aLateRenewalBringsNoLockBack() {
    KvLock lock = client.lock(LOCK);
    delayRenewals(170);
    pass(100);

    assertThat(lock.lost().join()).contains("not renewed in time");
    assertThat(lock.isHeld()).isFalse();
  }

  /** The first one succeeds after so long, the others never. */
  private void delayRenewals(long millis) {
    AtomicBoolean first = new AtomicBoolean(true);
    cluster.script((node, call) -> {
      if (!first.getAndSet(false)) {
        return FakeCluster.NO_REPLY;
      }
      pass(millis);
      return null;
    });
  }

  @Test
  void aLockThatRanOutOnItsWayIsNotHandedOver() {
    cluster.script((node, call) -> {
      pass(270);
      return null;
    });

    assertThatThrownBy(() -> client.tryLock(LOCK, Duration.ZERO))
        .isInstanceOf(KvException.DeadlineExceeded.class)
        .hasMessageContaining("TTL had ended");
    awaitAbsent("lock");
  }

  @Test
  void aTryWithAnUnknownOutcomeLeavesNoLockBehind() {
    cluster.script((node, call) -> {
      cluster.script((n, c) -> null);
      cluster.execute(node, call);
      pass(5000);
      return FakeCluster.NO_REPLY;
    });

    KvLock lock = client.lock(LOCK);

    assertThat(client.get("lock").orElseThrow().version()).isEqualTo(lock.token());
  }

  @Test
  void aWaiterThatGivesUpAtTheLastMomentLeavesNoLockBehind() throws InterruptedException {
    BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
    try (KvClient slow =
        cluster.client(cluster.withUsualTimeouts().callbackExecutor(callbacks::add), nanos::get)) {
      CompletableFuture<KvLock> waiter = slow.async().lock(LOCK);
      Runnable delivery = callbacks.take();
      assertThat(client.get("lock")).isPresent();

      waiter.cancel(false);
      delivery.run();

      awaitAbsent("lock");
    }
  }

  @Test
  void theApplicationsBacklogDoesNotHoldUpARenewal() {
    try (KvClient full =
        cluster.client(
            cluster.withUsualTimeouts().background(true).maxInFlightCalls(1), nanos::get)) {
      KvLock lock = full.lock(LOCK);
      cluster.script((node, call) -> isUrgentRenewal(call) ? null : FakeCluster.NO_REPLY);
      var stuck = full.async().write(KvBatch.create().ifHeld(lock).put("a", "1"));

      passAThird(List.of(lock));

      assertThat(stuck).isNotDone();
    }
  }

  @Test
  void aBackgroundClientRepeatsAnUnansweredRenewalInTime() {
    try (KvClient batch =
        cluster.client(cluster.withUsualTimeouts().background(true), nanos::get)) {
      KvLock lock = batch.lock("lock");
      var swallowed = new CompletableFuture<StreamCall>();
      cluster.script((node, call) -> swallowed.complete(call) ? FakeCluster.NO_REPLY : null);
      pass(5000);
      assertThat(swallowed.join().getWrite().getHeader().getTimeoutMillis()).isEqualTo(2000);

      pass(2000);

      awaitRenewed(List.of(lock), TimeUnit.SECONDS.toNanos(5));
    }
  }

  @Test
  void noTtlRunsWhileItsWriteWaitsInTheBackground() {
    cluster.script((node, call) ->
        call.getWrite().getHeader().getBackground() ? refusal(Reason.UNSUPPORTED) : null);
    try (KvClient batch =
        cluster.client(cluster.withUsualTimeouts().background(true), nanos::get)) {
      assertThat(batch.lock(LOCK).isHeld()).isTrue();
      assertThat(batch.lease(TTL).put("member", "up").isHeld()).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource(
      names = {"DISK_FULL", "RATE_LIMITED", "CONFLICT", "NO_LEADER", "DATA_CORRUPT", "INTERNAL"})
  void aCandidateWaitsThroughATransientError(Reason reason) {
    refuseNext(3, reason);

    assertThat(client.election(LOCK).campaign("me").join().isHeld()).isTrue();
  }

  @Test
  void aWaiterDeletesItsOrphanAfterAnOutage() {
    cluster.script((node, call) -> {
      refuseNext(5, Reason.NO_LEADER);
      cluster.execute(node, call);
      pass(5000);
      return FakeCluster.NO_REPLY;
    });

    assertThat(client.lock(LOCK).token()).as("after the orphan and its delete").isEqualTo(3);
  }

  @Test
  void aFailedReleaseIsRepeated() {
    KvLock lock = client.lock(LOCK);
    refuseNext(3, Reason.NO_LEADER);

    assertThatThrownBy(lock.release()::join).hasCauseInstanceOf(KvException.DeadlineExceeded.class);

    awaitAbsent("lock");
  }

  @Test
  void closingALostLockFreesTheKeyThatALateRenewalKept() {
    KvLock lock = client.lock(LOCK);
    delayRenewals(170);
    pass(100);
    lock.lost().join();
    cluster.script((node, call) -> null);
    assertThat(other.get("lock")).as("its holder may still be stopping").isPresent();

    assertThat(lock.release().join()).isFalse();

    awaitAbsent("lock");
  }

  private void refuseNext(int writes, Reason reason) {
    AtomicInteger left = new AtomicInteger(writes);
    cluster.script(
        (node, call) -> call.hasWrite() && left.getAndDecrement() > 0 ? refusal(reason) : null);
  }

  /** It asks for a wait beyond the deadline, and so ends the call at once. */
  private static StreamReply.Builder refusal(Reason reason) {
    return FakeCluster.error(KvErrors.retryLater(reason, 60_000, "not now"));
  }

  @Test
  void aWaitEndsWithItsTimeAnInterruptOrTheClient() {
    KvLock held = other.lock(LOCK.ttl(Duration.ofDays(1)));
    var limited = client.async().tryLock(LOCK, Duration.ofSeconds(1));
    var patient = client.async().lock(LOCK);
    pass(1000);
    assertThat(limited.join()).isEmpty();

    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> client.lock(LOCK)).isInstanceOf(KvException.Interrupted.class);
    assertThat(Thread.interrupted()).isTrue();

    client.close();
    assertThatThrownBy(patient::join).hasCauseInstanceOf(KvException.Closed.class);
    assertThatThrownBy(() -> client.lock(LOCK)).isInstanceOf(KvException.Closed.class);

    other.close();
    assertThat(held.isHeld()).isFalse();
    assertThat(held.lost().join()).contains("closed");
    held.close();
  }

  @Test
  void badInputIsRefusedInsteadOfWaitedFor() {
    client.put("data", "for ever");

    assertThatThrownBy(() -> client.lock("data")).hasMessageContaining("is no lock");
    assertThatThrownBy(() -> client.lock("")).hasMessageContaining("key must not be empty");
    assertThatThrownBy(() -> LOCK.ttl(Duration.ofMillis(99))).hasMessageContaining("100 ms");
    assertThatThrownBy(() -> LOCK.holder("x".repeat(1025))).hasMessageContaining("1024 bytes");
  }

  @Test
  void aLockWhoseKeyWasOverwrittenWithDataIsNotReportedAsBusy() {
    try (KvLock lock = client.lock(LOCK)) {
      client.write(KvBatch.create().ifHeld(lock).put("lock", "data"));
    }

    assertThatThrownBy(() -> other.tryLock("lock"))
        .isInstanceOf(KvException.InvalidRequest.class)
        .hasMessageContaining("without a TTL");
  }

  @Test
  void anElectionNamesItsLeader() {
    KvElection election = client.election(LOCK.watching());
    assertThat(election.leader()).isEmpty();
    KvLock first = election.campaign("host a").join();
    var second = other.election(LOCK.watching()).campaign("host b");
    assertThat(election.leader()).contains("host a");

    first.close();

    assertThat(second.join().isHeld()).as("though these nodes serve no watch").isTrue();
    assertThat(election.leader()).contains("host b");
  }

  @Test
  void aLeaseRenewsInOneBatchPerShard() {
    KvLease lease = client.lease(TTL);
    List<EphemeralKey> keys =
        Stream.of("a", "x", "b", "y").map(key -> lease.put(key, "up")).toList();
    long before = cluster.calls();

    passAThird(keys);

    assertThat(cluster.calls() - before).isEqualTo(2);
    lease.close();
    assertThat(client.stream(ScanOptions.all())).isEmpty();
    assertThatThrownBy(() -> lease.put("a", "up")).isInstanceOf(KvException.Closed.class);
  }

  @Test
  void aLeaseKeepsItsKeysWhenASplitPartsThem() {
    KvLease lease = client.lease(TTL);
    List<EphemeralKey> keys =
        Stream.of("a", "b", "c", "d").map(key -> lease.put(key, "up")).toList();
    cluster.split("c");

    passAThird(keys);
    passAThird(keys);

    assertThat(keys).allMatch(EphemeralKey::isHeld);
  }

  @Test
  void lostKeysAndASplitLeaveTheOtherKeysOfALease() {
    KvLease lease = client.lease(TTL);
    List<EphemeralKey> kept = new ArrayList<>();
    List<EphemeralKey> taken = new ArrayList<>();
    for (int i = 10; i < 40; i++) {
      (i % 3 == 0 ? taken : kept).add(lease.put("k" + i, "up"));
    }
    taken.forEach(key -> other.put(key.key(), new byte[1]));
    cluster.split("k25");

    passAThird(kept);

    taken.forEach(key -> assertThat(key.lost().join()).contains("overwritten"));
    lease.close();
    assertThat(client.stream(ScanOptions.all())).hasSameSizeAs(taken);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaseLeavesTheKeyOfASuccessorWithTheSameValue(boolean renewsFirst) {
    KvLease old = client.lease(TTL);
    EphemeralKey taken = old.put("primary", "svc:8080");
    EphemeralKey kept = old.put("replica", "svc:8080");
    EphemeralKey successor = other.lease(TTL).put("primary", "svc:8080");
    if (renewsFirst) {
      passAThird(List.of(kept, successor));
      assertThat(taken.isHeld()).isFalse();
    }

    old.close();

    assertThat(client.stream(ScanOptions.all())).map(KvEntry::keyText).containsExactly("primary");
    passAThird(List.of(successor));
  }

  @Test
  void aLeaseDeletesAKeyWhoseRenewalIsUnderWay() {
    EphemeralKey key = client.lease(TTL).put("member", "up");
    CompletableFuture<CompletableFuture<Boolean>> released = new CompletableFuture<>();
    cluster.script((node, call) -> {
      if (isUrgentRenewal(call)) {
        released.complete(key.releaseInternally());
      }
      return null;
    });

    pass(100);

    assertThat(released.join().join()).isTrue();
    assertThat(client.get("member")).isEmpty();
  }

  @Test
  void aLeaseWorksInAClusterWithoutVersions() {
    ErrorDetail none = KvErrors.badField(Reason.INVALID_ARGUMENT, "conditions", "no versions");
    cluster.script((node, call) ->
        call.getWrite().getConditionsList().stream().anyMatch(Condition::hasVersionEquals)
            ? FakeCluster.error(none)
            : null);

    assertThat(client.lease(TTL).put("brief", "up").release().join()).isTrue();
    try (KvLease lease = client.lease(TTL)) {
      passAThird(List.of(lease.put("member", "up")));
    }

    assertThat(client.stream(ScanOptions.all())).isEmpty();
  }

  @Test
  void aLeaseRenewsItsLargestKeys() {
    KvLease lease = client.lease(TTL);
    String prefix = "k".repeat(1020);

    passAThird(IntStream.range(1000, 2000).mapToObj(i -> lease.put(prefix + i, "")).toList());
  }

  @Test
  void aLeaseKeepsItsLimitsAndReplacesAKey() {
    KvLease lease = client.lease(TTL);
    String value = "v".repeat(1019);
    List<EphemeralKey> keys = new ArrayList<>();
    for (int i = 1000; i < 2000; i++) {
      keys.add(lease.put("k" + i, value));
    }
    assertThatThrownBy(() -> lease.put("more", "")).hasMessageContaining("1000 keys");
    assertThatThrownBy(() -> lease.put("k1000", value + "v")).hasMessageContaining("1024 bytes");

    keys.set(0, lease.put("k1000", value)).close();

    passAThird(keys);
  }

  private void pass(long millis) {
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** Returns once all keys are renewed. */
  private void passAThird(List<? extends EphemeralKey> keys) {
    awaitRenewed(keys, nanos.addAndGet(TTL.toNanos() / 3));
  }

  private static void awaitRenewed(List<? extends EphemeralKey> keys, long due) {
    for (EphemeralKey key : keys) {
      while (key.renewedNanos() != due) {
        assertThat(key.isHeld()).isTrue();
        LockSupport.parkNanos(1_000_000);
      }
    }
  }

  private void awaitAbsent(String key) {
    while (other.get(key).isPresent()) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  private static boolean isUrgentRenewal(StreamCall call) {
    return !call.getWrite().getHeader().getBackground()
        && call.getWrite().getMutationsList().stream().anyMatch(Mutation::hasTouch);
  }
}
