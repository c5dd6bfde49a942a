package io.silkkv.node.sim;

import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.config.Setting;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ReleaseViewRequest;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Views and snapshot scans over four shards, which begin at g, m and t. */
class ViewsTest extends ViewFixture {
  private static final List<String> ACCOUNTS = List.of("a", "c", "h", "n", "z");

  /** A put takes about a tenth of this. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  @Override
  Layout layout() {
    return twoGroupsOn(3)
        .with(Setting.VIEWS_LEASE_MILLIS, "4s")
        .with(Setting.REQUESTS_QUEUE_REQUESTS, "4");
  }

  @Test
  void aViewKeepsItsMomentAndGrowsWhileItsReadsHold() {
    set("1", "a", "b", "h", "z");
    PinnedView view = open(PinnedView.getDefaultInstance());
    assertThat(values(read(view, "a"))).containsExactly("1");

    set("2", "b", "z");
    assertThat(values(read(view, "b"))).as("still at its first moment").containsExactly("1");
    assertThat(read(view, "z").getError().getReason()).isEqualTo(Reason.VIEW_EXPIRED);
    assertThat(read(view, "a").getError().getReason()).isEqualTo(Reason.VIEW_EXPIRED);

    PinnedView next = open(view);
    set("3", "c", "h");
    assertThat(values(read(next, "a", "b", "z"))).containsExactly("1", "2", "2");
    assertThat(values(read(next, "h"))).as("nothing that it read has changed").containsExactly("3");
    assertThat(values(read(next, "c"))).as("written together with h").containsExactly("3");
    assertThat(read(view, "a").getError().getReason()).isEqualTo(Reason.VIEW_EXPIRED);

    await(
        unary(
            KvGrpc.getReleaseViewMethod(), ReleaseViewRequest.newBuilder().setView(next).build()));
    assertThat(world.runUntil(() -> pins() == 0, Duration.ofSeconds(1))).isTrue();
  }

  @Test
  void aKeyThatAppearsInAScannedRangeOrExpiresIsAChange() {
    set("1", "a");
    PinnedView view = open(PinnedView.getDefaultInstance());
    var range = ScanRequest.newBuilder().setEnd(bytes("d"));
    assertThat(keysOf(call(StreamCall.newBuilder().setScan(range.setView(view))).getScan()))
        .containsExactly("a");
    set("1", "b", "h");
    assertThat(read(view, "h").getError().getReason()).isEqualTo(Reason.VIEW_EXPIRED);

    call(commit(write(brief("e", 1000))));
    PinnedView other = open(PinnedView.getDefaultInstance());
    assertThat(values(read(other, "e"))).containsExactly("1");
    world.run(Duration.ofSeconds(2));
    assertThat(values(read(other, "e"))).as("no key expires in a view").containsExactly("1");
    assertThat(read(other, "z").getError().getReason()).isEqualTo(Reason.VIEW_EXPIRED);
    assertThat(values(read(open(other), "e", "z"))).containsExactly("", "");
  }

  @Test
  void aViewThatBeginsAfterATtlLacksTheKey() {
    for (int i = 0; i < 4; i++) {
      call(commit(write(brief("e", 20))));
      // The clocks of the coordinator and the leader drift apart while the view opens.
      world.run(Duration.ofMillis(35));
      if (i % 2 == 0) {
        assertThat(values(read(open(PinnedView.getDefaultInstance()), "e"))).containsExactly("");
      } else {
        assertThat(keysOf(await(scan(snapshot())))).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allReadersAgreeOnTheOrderOfExpiriesInTwoShardsAndNobodyStarves(boolean byFunction) {
    var batch = write();
    for (int i = 0; i < 200; i++) {
      batch.addMutations(brief("n" + i, 300 + 5 * i)).addMutations(brief("h" + i, 300 + 5 * i));
    }
    assertThat(call(commit(batch)).getWrite().getApplied()).isTrue();
    List<List<StreamReply>> writers = new ArrayList<>();
    for (String key : List.of("g", "g2", "p", "q")) {
      writers.add(repeat(() -> StreamCall.newBuilder().setWrite(write(brief(key, 60_000)))));
    }
    // Each read that meets an expired key makes its leader log the time.
    for (String start : List.of("h", "h", "n", "n")) {
      var count = ScanRequest.newBuilder().setStart(bytes(start)).setCount(true);
      repeat(() -> StreamCall.newBuilder().setScan(count));
    }
    List<Left> sights = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      watchExpiries(byFunction, sights);
    }

    assertThat(world.runUntil(() -> sights.contains(new Left(0, 0)), Duration.ofSeconds(5)))
        .isTrue();
    List<Left> between = sights.stream().filter(left -> left.h % 200 > 0).distinct().toList();

    assertThat(between).hasSizeGreaterThan(3);
    assertThat(between.stream().sorted(comparing(Left::h).thenComparing(Left::n)).map(Left::n))
        .isSorted();
    assertThat(writers).allSatisfy(replies -> assertThat(applied(replies)).isGreaterThan(10));
  }

  /** How many keys begin with h, and how many with n. */
  private record Left(long h, long n) {
    static Left of(List<ScanPage> pages) {
      List<String> keys = keysOf(pages);
      long h = keys.stream().filter(key -> key.startsWith("h")).count();
      return new Left(h, keys.size() - h);
    }
  }

  private void watchExpiries(boolean byFunction, List<Left> sights) {
    var range = ScanRequest.newBuilder().setStart(bytes("h")).setEnd(bytes("o"));
    var pages =
        byFunction ? scanInView(range, PinnedView.getDefaultInstance()) : scan(range.setPin(true));
    var _ =
        pages.thenAccept(all -> {
          sights.add(Left.of(all));
          if (repeating) {
            watchExpiries(byFunction, sights);
          }
        });
  }

  /** A function that scans, with all the runs that it needs. */
  private CompletableFuture<List<ScanPage>> scanInView(
      ScanRequest.Builder range, PinnedView previous) {
    return opening(previous)
        .thenCompose(view ->
            pages(range.clone().setView(view), new ArrayList<>())
                .thenCompose(pages ->
                    pages.isEmpty()
                        ? scanInView(range, view)
                        : CompletableFuture.completedFuture(pages)));
  }

  /** None if the view expires. */
  private CompletableFuture<List<ScanPage>> pages(ScanRequest.Builder rest, List<ScanPage> pages) {
    return send(StreamCall.newBuilder().setScan(rest))
        .thenCompose(reply -> {
          if (reply.hasError()) {
            return CompletableFuture.completedFuture(List.of());
          }
          pages.add(reply.getScan());
          return reply.getScan().getMore()
              ? pages(rest.setStart(reply.getScan().getResumeKey()), pages)
              : CompletableFuture.completedFuture(pages);
        });
  }

  private static Mutation.Builder brief(String key, int ttlMillis) {
    var put = Mutation.ExpiringPut.newBuilder().setKey(bytes(key)).setValue(bytes("1"));
    return Mutation.newBuilder().setExpiringPut(put.setTtlMillis(ttlMillis));
  }

  @Test
  void aViewShowsACommitThatIsStillLocks() {
    var spans = List.of(span("a"), span("z"));
    await(prepare(new TransactionAttempt(1, 1, 1), spans, 0));
    await(prepare(new TransactionAttempt(1, 1, 1), spans, 1));

    PinnedView view = open(PinnedView.getDefaultInstance());
    assertThat(values(read(view, "b"))).containsExactly("");
    assertThat(values(read(view, "a"))).containsExactly("voted");
  }

  @Test
  void aViewOutlivesTheLeasesOfItsPinsASplitAndAMerge() {
    set("1", "a", "c", "z");
    PinnedView view = open(PinnedView.getDefaultInstance());
    assertThat(values(read(view, "a", "z"))).containsExactly("1", "1");
    set("2", "a", "c", "z");
    keepAlive(view);

    splitAndMerge();
    world.run(Duration.ofSeconds(6));
    assertThat(values(read(view, "a", "c", "z"))).containsExactly("1", "1", "1");
  }

  @Test
  void neitherReadersNorWritersStarveWhileAShardSplitsAndMerges() {
    List<List<StreamReply>> writers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      writers.add(
          repeat(() -> commit(write(add(world.any(ACCOUNTS), -1), add(world.any(ACCOUNTS), 1)))));
    }
    writers.add(repeat(() -> commit(write(add("c", -1), add("z", 1)))));
    writers.add(repeat(() -> commit(write(add("a", -1), add("c", 1)))));
    List<Long> sums = new ArrayList<>();
    scanOn(sums);
    splitAndMerge();

    for (int i = 0; i < 10; i++) {
      assertThat(sumOneByOne()).isZero();
    }
    int scans = sums.size();
    List<Long> before = writers.stream().map(ViewsTest::applied).toList();
    world.run(Duration.ofSeconds(1));
    assertThat(sums).hasSizeGreaterThan(scans).containsOnly(0L);
    for (int i = 0; i < writers.size(); i++) {
      assertThat(applied(writers.get(i))).isGreaterThan(before.get(i));
    }
  }

  @Test
  void aQueueOfWritersStarvesNoSnapshotAndNoSnapshotDelaysOtherKeys() {
    for (int i = 0; i < 12; i++) {
      repeat(() -> commit(write(add("h", -1), add("n", 1))));
    }
    List<StreamReply> others = repeat(() -> StreamCall.newBuilder().setWrite(write(put("g", ""))));
    world.run(Duration.ofMillis(300));

    for (int i = 0; i < 3; i++) {
      int before = others.size();
      assertThat(sum(scanSlowly("h", others))).isZero();
      assertThat(others.size()).isGreaterThan(before + 3);
    }
  }

  /**
   * A snapshot scan whose reader pauses between pages, so that it lasts for many puts.
   *
   * @param puts must go on while the first page waits for its moment, and during each pause
   */
  private List<ScanPage> scanSlowly(String start, List<StreamReply> puts) {
    List<ScanPage> pages = new ArrayList<>();
    ScanRequest.Builder request = snapshot().setStart(bytes(start));
    long began = world.now();
    int before = puts.size();
    var stream =
        stream(
            KvGrpc.getStreamMethod(),
            asking(request),
            response -> pages.add(response.getReplies(0).getScan()));
    runUntil(() -> !pages.isEmpty());
    assertThat((long) puts.size() - before)
        .isGreaterThanOrEqualTo(Duration.ofNanos(world.now() - began).dividedBy(PAUSE));
    assertThat(pages.getFirst().hasView()).isTrue();

    while (pages.getLast().getMore()) {
      int read = pages.size();
      int earlier = puts.size();
      world.run(PAUSE.multipliedBy(3));
      assertThat(puts.size()).isGreaterThan(earlier + 3);
      ScanPage last = pages.getLast();
      stream.sendMessage(asking(request.setStart(last.getResumeKey()).setView(last.getView())));
      runUntil(() -> pages.size() > read);
    }
    stream.halfClose();
    return pages;
  }

  private static StreamRequest asking(ScanRequest.Builder page) {
    return StreamRequest.newBuilder().addCalls(StreamCall.newBuilder().setScan(page)).build();
  }

  @Test
  void aSnapshotScanPinsOnlyTheShardsThatItsLimitNeeds() {
    set("1", "a", "b", "h", "n", "z");
    long before = pinned();
    assertThat(keysOf(await(scan(snapshot().setLimit(2))))).containsExactly("a", "b");
    assertThat(pinned()).as("one page needs no pin").isEqualTo(before);
    assertThat(keysOf(await(scan(snapshot().setLimit(2).setPageBytes(1)))))
        .containsExactly("a", "b");
    assertThat(pinned()).as("a view and one part").isEqualTo(before + 2);

    assertThat(keysOf(await(scan(snapshot().setLimit(3).setReverse(true)))))
        .containsExactly("z", "n", "h");
    assertThat(keysOf(await(scan(snapshot().setLimit(9)))))
        .containsExactly("a", "b", "h", "n", "z");
    assertThat(await(scan(snapshot().setCount(true))).stream().mapToLong(ScanPage::getCount).sum())
        .isEqualTo(5);
    assertThat(world.runUntil(() -> pins() == 0, Duration.ofSeconds(1))).isTrue();
  }

  @Test
  void aViewGoesOnWithoutTheNodeOfAPin() {
    set("1", "a", "z");
    SimulatedNode leader = cluster.leaderOf(2).orElseThrow();
    contacts = cluster.nodes.stream().filter(node -> !node.equals(leader)).toList();
    PinnedView view = open(PinnedView.getDefaultInstance());
    assertThat(values(read(view, "a"))).containsExactly("1");

    leader.stop(false, Duration.ofSeconds(5));
    assertThat(read(view, "b").getError().getReason()).isEqualTo(Reason.VIEW_EXPIRED);
    assertThat(values(read(open(view), "a", "b", "z"))).containsExactly("1", "", "1");
  }

  @Test
  void aViewTellsItsKeysFromManyWrittenOnesAroundThem() {
    set("1", "c", "h", "z");
    PinnedView view = open(PinnedView.getDefaultInstance());
    assertThat(values(read(view, "c"))).containsExactly("1");
    String[] around =
        IntStream.range(0, 70).mapToObj(i -> (i % 2 == 0 ? "b" : "d") + i).toArray(String[]::new);

    set("2", around);
    assertThat(values(read(view, "h"))).containsExactly("1");
    assertThat(values(read(view, "b0", "d69"))).containsExactly("2", "2");

    set("3", around);
    set("3", "c", "z");
    assertThat(read(view, "z").getError().getReason()).isEqualTo(Reason.VIEW_EXPIRED);
  }

  /** Reads each account by a call of its own, in a few runs. */
  private long sumOneByOne() {
    PinnedView view = PinnedView.getDefaultInstance();
    for (int run = 0; run < ACCOUNTS.size() + 2; run++) {
      view = open(view);
      List<String> values = new ArrayList<>();
      for (int i = 0; i == values.size() && i < ACCOUNTS.size(); i++) {
        values.addAll(values(read(view, ACCOUNTS.get(i))));
      }
      if (values.size() == ACCOUNTS.size()) {
        return values.stream().mapToLong(v -> v.isEmpty() ? 0 : Long.parseLong(v)).sum();
      }
    }
    throw new AssertionError("the view starves");
  }

  private void scanOn(List<Long> sums) {
    var _ =
        scan(snapshot().setPageBytes(1))
            .thenAccept(pages -> {
              sums.add(sum(pages));
              if (repeating) {
                scanOn(sums);
              }
            });
  }

  private static long sum(List<ScanPage> pages) {
    return pages.stream()
        .flatMap(page -> page.getEntriesList().stream())
        .mapToLong(entry -> Long.parseLong(entry.getValue().toStringUtf8()))
        .sum();
  }

  private void splitAndMerge() {
    long left = cluster.map().find(bytes("a")).shardId();
    admin(
        AdminGrpc.getSplitShardMethod(),
        SplitShardRequest.newBuilder().setShardId(left).setAt(bytes("b")).build());
    runUntil(() -> cluster.map().find(bytes("c")).shardId() != left);
    long right = cluster.map().find(bytes("c")).shardId();
    admin(
        AdminGrpc.getMergeShardsMethod(),
        MergeShardsRequest.newBuilder().setLeftShardId(left).setRightShardId(right).build());
    runUntil(() -> cluster.map().byId(left) == null);
  }

  private static long applied(List<StreamReply> replies) {
    return replies.stream().filter(reply -> reply.getWrite().getApplied()).count();
  }

  private static ScanRequest.Builder snapshot() {
    return ScanRequest.newBuilder().setPin(true);
  }

  /** Never completes if the scan fails. */
  private CompletableFuture<List<ScanPage>> scan(ScanRequest.Builder request) {
    CompletableFuture<List<ScanPage>> done = new CompletableFuture<>();
    List<ScanPage> pages = new ArrayList<>();
    stream(
            KvGrpc.getScanMethod(),
            request.build(),
            page -> {
              pages.add(page);
              if (!page.getMore()) {
                done.complete(pages);
              }
            })
        .halfClose();
    return done;
  }

  private static List<String> keysOf(List<ScanPage> pages) {
    return pages.stream().flatMap(page -> keysOf(page).stream()).toList();
  }

  private static List<String> keysOf(ScanPage page) {
    return page.getEntriesList().stream().map(entry -> entry.getKey().toStringUtf8()).toList();
  }

  private long pinned() {
    return cluster.running().stream().mapToLong(up -> up.core().data().views().pinned()).sum();
  }
}
