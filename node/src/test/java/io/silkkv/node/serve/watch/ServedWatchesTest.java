package io.silkkv.node.serve.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.history.HistoryOptions;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WatchChange;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchPosition;
import io.silkkv.v1.WatchRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ServedWatchesTest {
  private static final int PLENTY = 1 << 30;

  @RegisterExtension final Seeded seeded = new Seeded();
  private ModelCluster cluster;

  @BeforeEach
  void start() {
    cluster = new ModelCluster(seeded.random(), HistoryOptions.DEFAULT);
  }

  private void pass(int seconds) {
    for (int i = 0; i < 20 * seconds; i++) {
      cluster.tick(50);
    }
  }

  private ModelWatcher open(String node, int credit) {
    ModelWatcher watcher = new ModelWatcher(cluster, "", true);
    watcher.connect(node, credit);
    pass(1);
    return watcher;
  }

  @RepeatedTest(30)
  void everyChangeComesOnceAndInOrderThroughSplitsMergesMovesAndAbsences() {
    RandomGenerator random = seeded.random();
    List<ModelWatcher> watchers = new ArrayList<>();
    List.of("", "", "a", "b", "bc")
        .forEach(key -> watchers.add(new ModelWatcher(cluster, key, true)));
    watchers.add(new ModelWatcher(cluster, "cb", false));
    for (int step = 0; step < 1_000; step++) {
      ModelWatcher watcher = watchers.get(random.nextInt(watchers.size()));
      switch (random.nextInt(30)) {
        case 0 -> cluster.split();
        case 1 -> cluster.merge();
        case 2 -> cluster.move();
        case 3 -> watcher.connect(ModelCluster.NODES.get(random.nextInt(4)), random.nextInt(2_000));
        case 4 -> watcher.disconnect();
        case 5 -> watcher.reads = random.nextInt(3) > 0;
        case 6, 7, 8, 9 -> watcher.grant(random.nextInt(2_000));
        case 10, 11, 12, 13, 14, 15, 16, 17 -> cluster.tick(random.nextInt(100));
        default -> cluster.write();
      }
      assertThat(watcher.error).isNull();
    }
    for (ModelWatcher watcher : watchers) {
      boolean resumes = watcher.openedAt >= 0;
      watcher.reads = true;
      watcher.connect("n0", PLENTY);
      for (int i = 0; i < 1_000 && !(resumes ? watcher.caughtUp : watcher.openedAt >= 0); i++) {
        cluster.tick(20);
      }
      assertThat(watcher.caughtUp).isEqualTo(resumes);
      assertSawAll(watcher);
    }
  }

  /** A watch may begin a little before it is open. From its first change on, a key misses none. */
  private void assertSawAll(ModelWatcher watcher) {
    assertThat(watcher.error).isNull();
    WatchedKeys keys = WatchedKeys.of(watcher.cursor);
    List<List<WatchChange>> due = cluster.batches.subList(watcher.openedAt, cluster.batches.size());
    Set<ByteString> all = new HashSet<>();
    cluster.batches.forEach(batch -> batch.forEach(change -> all.add(change.getKey())));
    for (ByteString key : all) {
      List<Long> seen = versions(watcher.updates, key);
      if (KeyOrder.inRange(key, keys.start(), keys.end())) {
        List<Long> written = versions(cluster.batches, key);
        assertThat(seen.size()).isBetween(versions(due, key).size(), written.size());
        assertThat(seen)
            .as(key.toStringUtf8())
            .isEqualTo(written.subList(written.size() - seen.size(), written.size()));
      } else {
        assertThat(seen).isEmpty();
      }
    }
    Set<List<WatchChange>> together =
        watcher.updates.stream().map(update -> puts(update, keys)).collect(Collectors.toSet());
    for (List<WatchChange> batch : due) {
      assertThat(puts(batch, keys).isEmpty() || together.contains(puts(batch, keys)))
          .as("a batch is torn")
          .isTrue();
    }
  }

  private static List<WatchChange> puts(List<WatchChange> changes, WatchedKeys keys) {
    return changes.stream()
        .filter(change ->
            change.getEnd().isEmpty()
                && KeyOrder.inRange(change.getKey(), keys.start(), keys.end()))
        .toList();
  }

  private static List<Long> versions(List<List<WatchChange>> batches, ByteString key) {
    return batches.stream()
        .flatMap(List::stream)
        .filter(change ->
            change.getEnd().isEmpty()
                ? change.getKey().equals(key)
                : KeyOrder.inRange(key, change.getKey(), change.getEnd()))
        .map(WatchChange::getVersion)
        .toList();
  }

  @Test
  void aSlowWatcherLosesItsHistoryAndAQuietOneStaysYoung() {
    ModelWatcher slow = open("n0", 0);
    ModelWatcher quiet = new ModelWatcher(cluster, "untouched", false);
    quiet.connect("n1", PLENTY);
    for (int minute = 0; minute < 20; minute++) {
      cluster.write();
      pass(2);
      cluster.tick(60_000);
    }

    slow.grant(PLENTY);
    quiet.connect("n2", PLENTY);
    pass(3);

    assertThat(slow.error.getReason()).isEqualTo(Reason.HISTORY_LOST);
    assertThat(slow.updates).isEmpty();
    assertThat(quiet.error).isNull();
    assertThat(quiet.caughtUp).isTrue();
  }

  private ModelWatcher openPlain(int credit) {
    ModelWatcher watcher = new ModelWatcher(cluster, "", true);
    watcher.connect("n0", WatchRequest.newBuilder().setCreditBytes(credit));
    pass(1);
    return watcher;
  }

  private void writeMany() {
    for (int i = 0; i < 100; i++) {
      cluster.write();
    }
    pass(2);
  }

  @Test
  void aWatcherWithoutCreditGetsAllAsItReadsAlsoAfterItHasResumed() {
    ModelWatcher watcher = openPlain(0);
    watcher.reads = false;
    writeMany();
    pass(10);
    assertThat(watcher.updates).isEmpty();
    watcher.reads = true;
    pass(2);
    assertSawAll(watcher);

    watcher.connect("n1", WatchRequest.newBuilder());
    writeMany();
    assertSawAll(watcher);
  }

  @Test
  void creditStopsCountingWhenNoMoreCanCome() {
    ModelWatcher watcher = openPlain(1);
    writeMany();
    assertThat(watcher.updates).hasSize(1);
    watcher.halfClose();
    pass(10);
    assertSawAll(watcher);
  }

  @Test
  void aWatcherThatNeverAddsCreditIsToldAndOneThatDidMayPause() {
    ModelWatcher forgets = openPlain(1);
    ModelWatcher pauses = openPlain(0);
    pauses.grant(1);
    writeMany();
    pass(6);

    assertThat(forgets.error.getReason()).isEqualTo(Reason.OVERLOADED);
    assertThat(forgets.error.getMessage()).contains("credit_bytes");
    assertThat(pauses.error).isNull();
    assertThat(pauses.updates).hasSize(1);

    forgets.connect("n1", WatchRequest.newBuilder());
    pass(2);
    assertSawAll(forgets);
  }

  @Test
  void aNodeThatIsCutOffSendsItsWatchersAwayAndOthersGoOn() {
    ModelWatcher watcher = open("n0", PLENTY);
    cluster.cutOff.add("n0");
    pass(6);
    assertThat(watcher.error.getReason()).isEqualTo(Reason.UNAVAILABLE);

    cluster.write();
    watcher.connect("n3", PLENTY);
    pass(1);
    assertSawAll(watcher);
  }

  @Test
  void aCutOffNodeWaitsOnlyForTheTimeoutsOfTheReplicas() {
    ModelWatcher watcher = open("n0", PLENTY);
    cluster.packetsVanish = true;
    cluster.cutOff.add("n0");
    pass(7);
    assertThat(watcher.error.getReason()).isEqualTo(Reason.UNAVAILABLE);
  }

  @Test
  void aCutOffNodeRefusesANewWatchWellBeforeTheDefaultDeadline() {
    cluster.cutOff.add("n0");
    ModelWatcher watcher = open("n0", PLENTY);
    pass(3);
    assertThat(watcher.error.getReason()).isEqualTo(Reason.UNAVAILABLE);
  }

  @Test
  void revokedPermissionsEndAWatchBeforeItsNextChangeAndAlsoAQuietOne() {
    ModelWatcher busy = open("n0", PLENTY);
    ModelWatcher quiet = new ModelWatcher(cluster, "untouched", false);
    quiet.connect("n0", PLENTY);
    pass(1);
    busy.denial = KvErrors.refused(Reason.PERMISSION_DENIED, "revoked");
    quiet.denial = busy.denial;
    cluster.write();
    pass(2);

    assertThat(busy.updates).isEmpty();
    assertThat(List.of(busy.error, quiet.error)).containsOnly(busy.denial);
    assertThat(cluster.watches("n0").size()).isZero();
  }

  @Test
  void manyWatchesOfAStreamAreCheckedEachSecondAndNotAllAtOnce() {
    ModelWatcher watcher = open("n0", PLENTY);
    watcher.openMore(49);
    for (int i = 0; i < 600; i++) {
      cluster.tick(5);
    }

    List<Integer> checksPerTick = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      watcher.checks = 0;
      cluster.tick(5);
      checksPerTick.add(watcher.checks);
    }

    assertThat(watcher.error).isNull();
    assertThat(checksPerTick.stream().mapToInt(Integer::intValue).sum()).isEqualTo(50);
    assertThat(checksPerTick).allMatch(checks -> checks <= 10);
  }

  @Test
  void aNodeWithoutTheShardMapDoesNotJudgeAToken() {
    WatchCursor good = open("n0", 0).cursor;
    ModelWatcher watcher = new ModelWatcher(cluster, "", true);
    watcher.cursor = good.toBuilder().setClusterId(UuidBytes.of(new UUID(3, 4))).build();
    cluster.mapLoaded = false;
    watcher.connect("n1", PLENTY);
    pass(1);
    assertThat(watcher.error.getReason()).isEqualTo(Reason.UNAVAILABLE);
  }

  @Test
  void cursorsThatDoNotFitAreRefused() {
    WatchCursor good = open("n0", 0).cursor;
    WatchPosition.Builder position = good.getPositions(0).toBuilder();
    Map<WatchCursor.Builder, Reason> bad =
        Map.of(
            good.toBuilder().setClusterId(UuidBytes.of(new UUID(3, 4))), Reason.INVALID_ARGUMENT,
            good.toBuilder().clearPositions(), Reason.INVALID_ARGUMENT,
            good.toBuilder().addPositions(position), Reason.INVALID_ARGUMENT,
            good.toBuilder().setPositions(0, position.clone().setShardId(1)),
                Reason.INVALID_ARGUMENT,
            good.toBuilder().setPrefix(false), Reason.INVALID_ARGUMENT,
            good.toBuilder().setPositions(0, position.clone().setSequence(99)), Reason.HISTORY_LOST,
            good.toBuilder().setRecoveries(1), Reason.HISTORY_LOST);
    bad.forEach((cursor, reason) -> {
      ModelWatcher watcher = new ModelWatcher(cluster, "", true);
      watcher.cursor = cursor.build();
      watcher.connect("n1", PLENTY);
      pass(1);
      assertThat(watcher.error.getReason()).as("%s", cursor).isEqualTo(reason);
    });
  }

  @Test
  void anAcceptedLossEndsTheWatchesFromBeforeItAndNoLaterOne() {
    for (String loss : List.of("2/1", "2/2")) {
      ModelWatcher present = open("n3", PLENTY);
      ModelWatcher away = open("n0", PLENTY);
      away.disconnect();
      cluster.acceptedLoss = loss;
      ModelWatcher later = open("n3", PLENTY);
      IntStream.range(0, 20).forEach(i -> cluster.write());
      away.connect("n1", PLENTY);
      pass(2);
      for (ModelWatcher earlier : List.of(present, away)) {
        assertThat(earlier.error.getReason()).isEqualTo(Reason.HISTORY_LOST);
        assertThat(earlier.updates).isEmpty();
      }
      later.connect("n2", PLENTY);
      pass(2);
      assertSawAll(later);
    }
  }
}
