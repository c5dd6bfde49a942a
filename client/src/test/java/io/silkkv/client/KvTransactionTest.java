package io.silkkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KvTransactionTest {
  private final FakeCluster cluster = new FakeCluster(3, "m");
  private final AtomicLong nanos = new AtomicLong();
  private final List<String> heard = new CopyOnWriteArrayList<>();
  private final KvClient client =
      cluster.client(
          cluster
              .withUsualTimeouts()
              .listener(name -> (retries, failure) -> heard.add(name + " " + retries)),
          nanos::get);
  private final AtomicInteger runs = new AtomicInteger();

  /** Both ways to run a transaction keep the same promises. */
  enum Way {
    BLOCKING,
    ASYNC;

    <T> T transact(KvClient client, Function<KvTransaction, T> function) {
      if (this == BLOCKING) {
        return client.transact(function);
      }
      try {
        return client
            .async()
            .transact(tx -> CompletableFuture.completedFuture(function.apply(tx)))
            .join();
      } catch (CompletionException failure) {
        throw (RuntimeException) failure.getCause();
      }
    }
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void aCommitAppliesOnceThoughItsAnswerIsLostAndItsHomeSplits() {
    cluster.script((node, call) -> {
      cluster.script((n, c) -> null);
      cluster.execute(node, call);
      cluster.split("p");
      return FakeCluster.error(KvErrors.detail(Reason.INTERNAL, Applied.MAYBE, "lost"));
    });

    assertThat(client.commit(KvBatch.create().ifAbsent("a").put("z", "1").put("a", "2")).applied())
        .isTrue();

    assertThat(cluster.applied()).isEqualTo(1);
    assertThat(client.snapshotGet(keys("z", "b", "a")))
        .map(found -> found.map(KvEntry::valueText).orElse("-"))
        .containsExactly("1", "-", "2");
    assertThat(heard).containsExactly("commit 2", "snapshot-get 0");
  }

  @Test
  void aCommitInDoubtIsFencedAtItsHomeBeforeALaterWriteToAnyOfItsKeys() {
    List<StreamCall> held = new CopyOnWriteArrayList<>();
    cluster.script((node, call) -> {
      if (!call.hasCommit()) {
        return null;
      }
      held.add(call);
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
      return FakeCluster.NO_REPLY;
    });
    var doubtful = client.async().commit(KvBatch.create().put("z", "early").put("a", "early"));
    assertThatThrownBy(doubtful::join).hasMessageContaining("may have been applied");

    client.put("a", "late");
    cluster.execute(cluster.leaderOf("z"), held.get(0));

    assertThat(client.get("a").orElseThrow().valueText()).isEqualTo("late");
    assertThat(client.get("z")).isEmpty();
  }

  @Test
  void limitsAreNamed() {
    String[] many = IntStream.rangeClosed(0, 10_000).mapToObj(i -> "k" + i).toArray(String[]::new);

    assertThatThrownBy(() -> client.snapshotGet(keys(many))).hasMessageContaining("10000 keys");
    assertThatThrownBy(() -> client.commit(KvBatch.create().ifAbsent("a")))
        .hasMessageContaining("one change");
    assertThat(cluster.calls()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void aChangeOfAPresentOrAnAbsentKeyRunsTheFunctionAgain(Way way) {
    cluster.put("a", "1");

    int sum =
        way.transact(
            client,
            tx -> {
              int found = number(tx.get("a")) + number(tx.batchGet(keys("a", "z")).get(1));
              switch (runs.incrementAndGet()) {
                case 1 -> cluster.put("a", "2");
                case 2 -> cluster.put("z", "3");
                default -> {}
              }
              tx.put("sum", "" + found);
              return found;
            });

    assertThat(sum).isEqualTo(5);
    assertThat(number(client.get("sum"))).isEqualTo(5);
    assertThat(cluster.applied()).isEqualTo(1);
    assertThat(heard).contains("transact 2");
  }

  @ParameterizedTest
  @EnumSource
  void aRunReadsItsOwnWritesAndRepeatsItsReads(Way way) {
    cluster.put("a", "1");

    KvTransaction escaped =
        way.transact(
            client,
            tx -> {
              Optional<KvEntry> first = tx.get("a");
              if (runs.incrementAndGet() == 1) {
                cluster.put("a", "2");
              }
              assertThat(tx.getAsync("a").join()).isEqualTo(first);
              tx.delete("a");
              tx.put("z", "7", Duration.ofHours(1));
              assertThat(tx.batchGet(keys("a", "z")))
                  .map(KvTransactionTest::number)
                  .containsExactly(0, 7);
              assertThat(client.get("z")).isEmpty();
              return tx;
            });

    assertThat(client.get("z").orElseThrow().timeLeft()).isPresent();
    assertThatThrownBy(() -> escaped.put("a", "late")).isInstanceOf(IllegalStateException.class);
  }

  @ParameterizedTest
  @EnumSource
  void aReaderEndsWithOneMomentThoughWritersNeverRest(Way way) {
    cluster.put("a", "0");
    cluster.put("z", "0");

    int difference =
        way.transact(
            client,
            tx -> {
              int first = number(tx.get("a"));
              cluster.put("a", "" + runs.incrementAndGet());
              cluster.put("z", "" + runs.get());
              return number(tx.get("z")) - first;
            });

    assertThat(difference).isZero();
    assertThat(runs).hasValue(2);
  }

  @ParameterizedTest
  @EnumSource
  void noRunSeesAStateThatNeverExisted(Way way) {
    cluster.put("a", "0");
    cluster.put("z", "0");
    List<String> seen = new CopyOnWriteArrayList<>();

    assertThatThrownBy(() ->
            way.transact(
                client,
                tx -> {
                  int first = number(tx.get("a"));
                  cluster.put("a", "" + runs.incrementAndGet());
                  cluster.put("z", "" + runs.get());
                  tx.put("b", "written");
                  int counted =
                      runs.get() == 1
                          ? number(tx.scan(ScanOptions.prefix("z")).stream().findFirst())
                          : number(tx.get("z"));
                  seen.add(first + " and " + counted);
                  throw new IllegalArgumentException(seen.getLast());
                }))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(seen).containsExactly("1 and 1");
    assertThat(cluster.applied()).isZero();
    Awaitility.await().until(() -> cluster.viewsKept() == 0);
  }

  @ParameterizedTest
  @EnumSource
  void oneKeyOrOneBatchCostsOneCallAndOneKeyNoView(Way way) {
    way.transact(client, tx -> tx.get("a"));
    assertThat(cluster.calls()).isEqualTo(1);
    assertThat(cluster.viewsOpened()).isZero();

    heard.clear();
    way.transact(client, tx -> tx.batchGet("a", "z"));
    assertThat(heard).containsExactly("batch-get 0", "transact 0");
  }

  @Test
  void aLoopOverWhatTheRunHasReadEndsAtTheDeadlineButWorkDoesNot() {
    assertThatThrownBy(() ->
            client.transact(tx -> {
              while (tx.get("flag").isEmpty()) {
                tx.increment("waits", 1);
                nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
              }
              return true;
            }))
        .isInstanceOf(KvException.DeadlineExceeded.class)
        .hasMessageContaining("end its loop");

    client.transact(tx -> {
      for (int i = 0; i < 20; i++) {
        tx.put("done/" + i, "" + tx.get("flag"));
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
      }
      return true;
    });
    assertThat(cluster.applied()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource
  void aPeekCausesNoConflictUnlessTheKeyIsAlsoRead(Way way) {
    Function<Boolean, Object> transaction =
        reads ->
            way.transact(
                client,
                tx -> {
                  Optional<KvEntry> peeked = tx.peek("used");
                  if (runs.incrementAndGet() <= 2) {
                    cluster.put("used", "" + runs.get());
                  }
                  tx.put("z", "" + tx.get(reads ? "used" : "other"));
                  return peeked;
                });

    assertThat(transaction.apply(false)).isEqualTo(Optional.empty());
    assertThat(runs).hasValue(1);
    var _ = transaction.apply(true);
    assertThat(runs).hasValue(3);
  }

  @Test
  void aConflictOnARangeNamesIt() {
    assertThatThrownBy(() ->
            client.transact(tx -> {
              tx.put("z", "" + tx.count(ScanOptions.prefix("a/")));
              cluster.put("a/" + runs.incrementAndGet(), "");
              return nanos.addAndGet(TimeUnit.SECONDS.toNanos(9));
            }))
        .hasMessageContaining("the range from \"a/\" up to \"a0\"")
        .isInstanceOfSatisfying(
            KvException.DeadlineExceeded.class,
            e -> assertThat(e.conflictEnd()).contains("a0".getBytes(UTF_8)));
  }

  @Test
  void aRunsOwnWritesAddNoRangeConditionAndItsChangesOfAKeyAreJoined() {
    List<WriteRequest> commits = new CopyOnWriteArrayList<>();
    cluster.script((node, call) -> {
      if (call.hasCommit()) {
        commits.add(call.getCommit());
      }
      return null;
    });

    long counted =
        client.transact(tx -> {
          for (int i = 0; i < 5_000; i++) {
            tx.put("a/" + i, "");
            tx.put("large", "x".repeat(10_000));
            tx.increment("used", 1, Bound.atMost(9_000));
          }
          return tx.count(ScanOptions.prefix("a/"));
        });

    assertThat(counted).isEqualTo(5_000);
    assertThat(commits.getFirst().getConditionsCount()).isEqualTo(1);
    assertThat(commits.getFirst().getMutationsCount()).isEqualTo(5_002);
    assertThat(commits.getFirst().getSkipCounters()).isTrue();
    assertThat(number(client.get("used"))).isEqualTo(5_000);
  }

  @Test
  void aBatchBeyondTheLimitsIsJoinedAndKeepsItsCounters() {
    KvBatch batch = KvBatch.create();
    IntStream.range(0, 100).forEach(i -> batch.increment("n", 1).put("large", "x".repeat(1 << 17)));

    WriteResult result = client.write(batch);
    assertThat(result.counters()).hasSize(100).startsWith(1L, 2L).endsWith(100L);
    assertThat(result.version("n")).isEqualTo(client.get("n").orElseThrow().version());
  }

  @Test
  void aRunIsRefusedAsItPassesALimitAndCommitsNothingIfItGoesOn() {
    assertThatThrownBy(() ->
            client.transact(tx -> {
              try {
                while (runs.incrementAndGet() < 100) {
                  tx.put("k" + runs.get(), "x".repeat(1 << 20));
                }
              } catch (KvException.InvalidRequest swallowed) {
                return false;
              }
              return true;
            }))
        .hasMessageContaining("limit of 5242880 bytes");
    assertThat(runs).hasValue(5);
    assertThat(cluster.calls()).isZero();
  }

  @Test
  void aRunThatWritesNothingReadsMoreThanAReplyOrItsCacheHolds() {
    String large = "x".repeat(2 << 20);
    IntStream.range(0, 12).forEach(i -> cluster.put("k" + i, large));

    long bytes =
        client.transact(tx ->
            IntStream.range(0, 24)
                .mapToLong(i -> tx.get("k" + i % 12).orElseThrow().value().length)
                .sum());

    assertThat(bytes).isEqualTo(48 << 20);
  }

  @Test
  void aCountInALoopCostsAsMuchAfterManyWritesOfItsRunAsAfterFew() {
    long few = bytesPerCount("a/", 100);

    assertThat(bytesPerCount("b/", 2_000)).isLessThan(3 * few);
  }

  private long bytesPerCount(String prefix, int keys) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    return client.transact(tx -> {
      var _ = tx.count(ScanOptions.prefix(prefix));
      long before = threads.getCurrentThreadAllocatedBytes();
      for (long count = 0; count < keys; count = tx.count(ScanOptions.prefix(prefix))) {
        tx.put(prefix + count, "");
      }
      return (threads.getCurrentThreadAllocatedBytes() - before) / keys;
    });
  }

  @ParameterizedTest
  @EnumSource
  void conflictsEndAtTheDeadlineAndACommitInDoubtIsNotRunAgain(Way way) {
    Function<KvTransaction, Object> function =
        tx -> {
          tx.put("z", "" + tx.get("a"));
          cluster.put("a", "" + runs.incrementAndGet());
          nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
          return null;
        };
    assertThatThrownBy(() -> way.transact(client, function))
        .hasMessageContaining("each of its 3 runs")
        .hasMessageContaining("others changed \"a\"")
        .isInstanceOfSatisfying(
            KvException.DeadlineExceeded.class,
            e -> assertThat(e.conflictKey()).contains(new byte[] {'a'}))
        .isInstanceOfSatisfying(
            KvException.DeadlineExceeded.class, e -> assertThat(e.maybeApplied()).isFalse());

    cluster.script((node, call) ->
        call.hasCommit()
            ? FakeCluster.error(KvErrors.detail(Reason.DISK_FULL, Applied.MAYBE, "full"))
            : null);
    assertThatThrownBy(() -> way.transact(client, function))
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.maybeApplied()).isTrue());
    assertThat(runs).hasValue(4);
  }

  @ParameterizedTest
  @EnumSource
  void aLostLockEndsATransaction(Way way) {
    KvLock lock = client.lock("lock");
    Function<KvTransaction, Object> reader =
        tx -> {
          Optional<KvEntry> found = tx.get("z");
          tx.ifHeld(lock);
          return found;
        };
    Function<KvTransaction, Object> writer =
        tx -> {
          tx.put("z", "" + reader.apply(tx));
          return null;
        };
    way.transact(client, writer);
    way.transact(client, reader);

    cluster.expire("lock");

    assertThatThrownBy(() -> way.transact(client, writer)).isInstanceOf(KvException.LockLost.class);
    assertThatThrownBy(() -> way.transact(client, reader)).isInstanceOf(KvException.LockLost.class);
  }

  @Test
  void aScanEndsAtTheLimitOfKeysWithoutReadingTheRest() {
    cluster.pageEntries(1000);
    IntStream.range(0, 50_000).forEach(i -> cluster.put("k" + i, ""));

    assertThatThrownBy(() -> client.transact(tx -> tx.count(ScanOptions.prefix("k"))))
        .isInstanceOf(KvException.InvalidRequest.class)
        .hasMessageContaining("may scan or count 10000 keys");
    assertThat(heard).filteredOn("scan 0"::equals).hasSize(11);
    long most = client.transact(tx -> tx.count(ScanOptions.prefix("k").limit(10_000)));
    assertThat(most).isEqualTo(10_000);
  }

  @Test
  void aScanEndsAtTheLimitOfBytes() {
    cluster.pageEntries(1);
    String large = "x".repeat(2 << 20);
    IntStream.range(0, 40).forEach(i -> cluster.put("k" + i, large));

    assertThatThrownBy(() -> client.transact(tx -> tx.scan(ScanOptions.prefix("k"))))
        .hasMessageContaining("64 MiB");
    assertThat(heard).filteredOn("scan 0"::equals).hasSize(32);
  }

  @Test
  void aRangeThatIsReadTwiceGivesTheSameEntriesAndCostsOneCall() {
    cluster.put("a/1", "1");
    cluster.put("a/2", "2");
    ScanOptions range = ScanOptions.prefix("a/");

    client.transact(tx -> {
      List<KvEntry> first = tx.scan(range);
      cluster.expire("a/1");
      cluster.put("a/3", "3");
      assertThat(tx.scan(range)).hasSize(2).isEqualTo(first);
      assertThat(tx.countAsync(range.reversed()).join()).isEqualTo(2);
      assertThat(tx.get("a/3")).isEmpty();
      return null;
    });

    assertThat(heard).containsExactly("scan 0", "transact 0");
  }

  @Test
  void aScanDoesNotSeeWhatTheRunWritesWhileItWaits() {
    cluster.put("a/1", "1");
    CountDownLatch gate = new CountDownLatch(1);

    client.transact(tx -> {
      tx.put("a/2", "2");
      cluster.leaderOf("a/1").gate(gate);
      var earlier = tx.scanAsync(ScanOptions.prefix("a/"));
      tx.put("a/0", "0");
      tx.delete("a/2");
      gate.countDown();
      assertThat(earlier.join()).map(KvEntry::valueText).containsExactly("1", "2");
      assertThat(tx.scan(ScanOptions.prefix("a/")))
          .map(KvEntry::valueText)
          .containsExactly("0", "1");
      return null;
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aShortScanCostsAsMuchAfterManyWritesOfItsRunAsAfterFew(boolean reverse) {
    long few = bytesPerTake("a/", 100, reverse);
    assertThat(bytesPerTake("b/", 1_000, reverse)).isLessThan(3 * few);
  }

  /** Takes the first key of a range, again and again, and puts another behind all. */
  private long bytesPerTake(String prefix, int keys, boolean reverse) {
    IntStream.range(0, keys).forEach(i -> cluster.put(prefix + (50_000 + i), "v"));
    ScanOptions range = ScanOptions.prefix(prefix).limit(1);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    return client.transact(tx -> {
      long before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < keys; i++) {
        String key = tx.scan(reverse ? range.reversed() : range).get(0).keyText();
        assertThat(key.equals(prefix + (50_000 + (reverse ? keys - 1 - i : i)))).isTrue();
        tx.delete(key);
        tx.put(prefix + ((reverse ? 10_000 : 90_000) + i), "v");
      }
      return (threads.getCurrentThreadAllocatedBytes() - before) / keys;
    });
  }

  @Test
  void aCommitWaitsForTheClientsEarlierWritesToItsRange() {
    CompletableFuture<StreamCall> held = new CompletableFuture<>();
    cluster.script(
        (node, call) -> call.hasWrite() && held.complete(call) ? FakeCluster.NO_REPLY : null);
    var earlier = client.async().put("a/1", "1");
    held.join();

    var counted =
        client
            .async()
            .transact(tx -> {
              long count = tx.count(ScanOptions.prefix("a/"));
              tx.put("z", "" + count);
              return CompletableFuture.completedFuture(count);
            });
    // It follows the commit on the connection, unless that waits.
    assertThat(client.get("z")).isEmpty();
    FakeNode leader = cluster.leaderOf("a/1");
    leader.answerLate(cluster.answer(leader, held.join()));

    earlier.join();
    assertThat(counted.join()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource
  void aRunCannotReadACounterThatItsCommitCouldNotIncrement(Way way) {
    cluster.put("text", "07");
    cluster.put("full", "" + Long.MAX_VALUE);
    Function<String, Object> count =
        key ->
            way.transact(
                client,
                tx -> {
                  tx.increment(key, 1);
                  return tx.get(key);
                });

    assertThatThrownBy(() -> count.apply("text")).hasMessageContaining("not a 64-bit decimal");
    assertThatThrownBy(() -> count.apply("full")).hasMessageContaining("would overflow");
    assertThat(cluster.applied()).isZero();
  }

  @Test
  void aCancelledTransactionCommitsNothing() {
    CompletableFuture<String> step = new CompletableFuture<>();
    CompletableFuture<Void> result =
        client.async().transact(tx -> step.thenAccept(value -> tx.put("a", value)));

    result.cancel(false);
    step.complete("1");

    // It would come after a commit to its key.
    client.async().delete("a").join();
    assertThat(cluster.applied()).isEqualTo(1);
  }

  private static int number(Optional<KvEntry> found) {
    return found.map(entry -> Integer.parseInt(entry.valueText())).orElse(0);
  }

  private static List<byte[]> keys(String... keys) {
    return Stream.of(keys).map(key -> key.getBytes(UTF_8)).toList();
  }
}
