package io.silkkv.ops.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.store.DirectoryStore;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.restore.RestoreSource;
import io.silkkv.ops.restore.Selection;
import io.silkkv.v1.ChangeSegment;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.SegmentChain;
import io.silkkv.v1.WatchChange;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchPosition;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of one shard, which takes one write before each point. */
public class ArchiveTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path dir;

  /** Before the dates of the files, so that a dry run finds no lock expired. */
  private volatile Instant now = Instant.parse("2000-01-01T00:00:00Z");

  private BackupCatalog catalog;
  private ArchiveWriter run;
  private String cluster = "c";
  private String series;
  private Backup base;
  private SegmentChain chain;
  private long sequence;
  private long number;
  private long segments;
  private Duration spacing = Duration.ZERO;
  private ByteString access = ByteString.EMPTY;

  @BeforeEach
  void follow() {
    catalog = new BackupCatalog(new DirectoryStore(dir), () -> now);
    run = catalog.archive().begin();
    beginSeries();
  }

  @AfterEach
  void stop() {
    run.close();
  }

  @Test
  void aTimeGetsTheLastPointBeforeItUnlessItLiesInAGap() {
    PointName first = point();
    now = now.plus(HOUR);
    PointName afterASkip = point();
    now = now.plus(HOUR.multipliedBy(3));
    PointName afterAnOutage = point();
    beginSeries();
    PointName latest = point();
    Timeline times = timeline();

    assertThat(times.spans())
        .filteredOn(span -> span.kind() == TimelineSpan.Kind.RESTORABLE)
        .map(TimelineSpan::to)
        .containsExactly(afterASkip.taken(), afterAnOutage.taken(), latest.taken());
    assertThat(times.at(afterASkip.taken().minusMillis(1), null)).isEqualTo(first);
    assertThat(times.at(afterASkip.taken(), null)).isEqualTo(afterASkip);
    assertThat(times.at(now.plus(HOUR), null)).isEqualTo(latest).isEqualTo(newest());
    assertThatThrownBy(() -> times.at(first.taken().minusMillis(1), null))
        .hasMessageContaining("before the first")
        .hasMessageContaining(first.base());
    assertThatThrownBy(() -> times.at(afterASkip.taken().plusMillis(1), null))
        .hasMessageContaining("in a gap");
    assertThatThrownBy(() -> times.at(afterAnOutage.taken().plusMillis(1), null))
        .hasMessageContaining("in a gap");
    assertThatThrownBy(() -> times.at(now.plus(HOUR).plusMillis(1), null))
        .hasMessageContaining("after the last");
  }

  @Test
  void theDefaultIsTheNewestBackupOrPoint() {
    assertThat(byDefault()).isEqualTo(RestoreSource.of(catalog.read(base.id())));
    PointName point = point();
    assertThat(byDefault()).isEqualTo(RestoreSource.of(catalog, point));

    // A nightly job has outlived the follower, on a machine whose clock is behind.
    write();
    now = now.minus(HOUR);
    rebase(false);
    assertThat(byDefault()).isEqualTo(RestoreSource.of(catalog.read(base.id())));
  }

  @Test
  void aPointOnAnOlderBaseIsNewerThanABackupBeforeIt() {
    Backup followed = base;
    point();
    SegmentChain changes = chain;
    rebase(false);
    base = followed;
    chain = changes;
    PointName later = point();

    assertThat(byDefault()).isEqualTo(RestoreSource.of(catalog, later));
  }

  @Test
  void theDefaultIsNoOlderStateBecauseTheNewestIsUnreadableOrInDoubt() throws IOException {
    PointName point = point();
    now = now.plus(HOUR);
    sequence--;
    rebase(false);
    assertThatThrownBy(this::byDefault)
        .hasMessageContaining("give --backup " + base.id() + " or --at " + point.taken());

    Files.write(dir.resolve(BackupCatalog.descriptionPath(base.id())), new byte[1]);
    assertThatThrownBy(this::byDefault).hasMessageContaining(base.id() + ".json");
  }

  @Test
  void theLastUsersAreFoundBehindADamagedPoint() throws IOException {
    access = ByteString.copyFromUtf8("after a revocation");
    point();
    Files.write(dir.resolve(point().path()), new byte[1]);

    assertThat(timeline().lastAccessOf(cluster)).contains(access);
  }

  @Test
  void theVersionsOfARestoreRiseWithTheTimeAlsoIfTheyAreAheadOfIt() {
    for (long highest : List.of(1L, 1L << 52)) {
      sequence = highest;
      rebase(false);
      try (Selection chosen = select()) {
        long first = chosen.highestVersionBy(now);

        assertThat(first).isGreaterThanOrEqualTo(Math.max(highest, now.toEpochMilli() * 1000));
        assertThat(chosen.highestVersionBy(now.plusSeconds(1))).isEqualTo(first + 1_000_000);
        assertThat(chosen.highestVersionBy(Instant.EPOCH)).isGreaterThanOrEqualTo(highest);
        assertThat(chosen.highestVersionBy(Instant.parse("9999-01-01T00:00:00Z")))
            .isLessThan(1L << 54);
      }
    }
  }

  @Test
  void aClockThatIsSetBackDoesNotMoveAMistakeBeforeItsTime() {
    PointName before = point();
    point();
    now = now.minus(Duration.ofMinutes(110));
    PointName withTheMistake = point();

    assertThat(timeline().at(withTheMistake.taken(), null)).isEqualTo(before);
    assertThat(newest()).isEqualTo(withTheMistake);
  }

  @Test
  void thePointsOfANewClusterDoNotPassForThoseOfTheLostOne() {
    PointName precious = point();
    cluster = "founded again";
    beginSeries();
    point();

    assertThatThrownBy(this::byDefault).hasMessageContaining("several clusters");
    assertThat(timeline().at(precious.taken(), null)).isEqualTo(precious);
  }

  @Test
  void aMissingCutOrSwappedObjectIsNoticed() throws IOException {
    point();
    PointName middle = point();
    PointName last = point();
    Map<String, String> swaps = Map.of(middle.path(), last.path(), segmentPath(0), segmentPath(1));

    for (var swap : swaps.entrySet()) {
      Path object = dir.resolve(swap.getKey());
      byte[] whole = Files.readAllBytes(object);
      for (byte[] bad :
          List.of(
              Arrays.copyOf(whole, whole.length - 1),
              new byte[0],
              Files.readAllBytes(dir.resolve(swap.getValue())))) {
        Files.write(object, bad);
        assertNoticed(middle, "has a wrong checksum");
      }
      Files.delete(object);
      assertNoticed(middle, "is missing");
      Files.write(object, whole);
    }
    assertThat(versions(middle)).containsExactly(1L, 2L);
    Files.delete(dir.resolve(middle.path()));
    assertThatThrownBy(() -> timeline().at(middle.taken(), null)).hasMessageContaining("in a gap");
  }

  @Test
  void aChainThatSkipsChangesIsRefused() {
    point();
    sequence++;
    PointName broken = point();

    assertThatThrownBy(() -> versions(broken)).hasMessageContaining("do not lead from");
  }

  @Test
  void aFollowerGoesOnBehindTheSegmentsOfItsPredecessor() throws IOException {
    PointName point = point();
    write();
    run.close();
    prune(new Retention(1, Duration.ZERO));
    assertThat(catalog.archive().highestVersion(catalog.archive().points())).isEqualTo(2);

    run = catalog.archive().begin();
    segments = 0;
    chain = catalog.archive().chainBeyond(point, catalog.archive().read(point));

    assertThat(versions(point())).containsExactly(1L, 2L, 3L);
  }

  @Test
  void pruneKeepsWhatThePromisedTimesNeedAndNothingElse() throws IOException {
    for (int bases = 0; bases < 5; bases++) {
      IntStream.range(0, 4).forEach(hour -> point());
      rebase(true);
    }
    Instant promised = now.minus(Duration.ofHours(5));
    PointName oldest = timeline().at(promised, null);

    prune(new Retention(1, Duration.ofHours(5)));

    assertThat(timeline().at(promised, null)).isEqualTo(oldest);
    assertThat(catalog.ids()).hasSize(3);
    assertThat(catalog.store().list("changes")).hasSize(8);
    assertThat(pointsOf(catalog)).hasSize(8);
    for (PointName point : pointsOf(catalog)) {
      assertThat(versions(point)).last().isEqualTo(point.number() + 1);
    }
  }

  @Test
  void pruneLeavesARunningFollowerItsSegmentsAndItsBase() throws IOException {
    write();
    prune(new Retention(1, Duration.ZERO));
    PointName point = point();
    rebase(false);
    prune(new Retention(1, Duration.ZERO));
    assertThat(versions(point)).containsExactly(1L, 2L);

    run.close();
    now = now.plus(Duration.ofDays(1));
    rebase(false);
    prune(new Retention(1, Duration.ZERO));
    assertThat(catalog.ids()).containsExactly(base.id());
    assertThat(pointsOf(catalog)).isEmpty();
    assertThat(catalog.store().list("changes")).isEmpty();
  }

  @Test
  void listOffersNoTimeThatNeedsAMissingShortOrMarkedObject() throws IOException {
    PointName intact = point();
    PointName first = point();
    PointName last = point();
    Path object = dir.resolve(segmentPath(1));
    List<TimelineSpan> spans =
        List.of(
            new TimelineSpan(
                cluster, TimelineSpan.Kind.RESTORABLE, intact.taken(), intact.taken(), 1),
            new TimelineSpan(cluster, TimelineSpan.Kind.DAMAGED, first.taken(), last.taken(), 2));

    Files.write(object, new byte[(int) Files.size(object)]);
    assertThat(new Verification(catalog, bytes -> {}).problems(base.id())).hasSize(1);
    assertThat(timeline().spans()).isEqualTo(spans);
    Files.write(object, new byte[1]);
    assertThat(timeline().spans()).isEqualTo(spans);
    Files.delete(object);
    assertThat(timeline().spans()).isEqualTo(spans);
  }

  @Test
  void latestIsNeverAnOlderPointBecauseTheNewestIsDamaged() throws IOException {
    point();
    run.close();
    run = catalog.archive().begin();
    beginSeries();
    PointName newest = point();

    Files.write(dir.resolve(newest.path()), new byte[1]);
    assertThat(newest()).isEqualTo(newest);
    Files.delete(dir.resolve(BackupCatalog.descriptionPath(newest.base())));
    assertThatThrownBy(this::byDefault).hasMessageContaining(newest.base() + ".json is missing");
  }

  @Test
  void twoFollowersOfTheSixthReleaseAreOrderedByTheirWrites() throws IOException {
    Backup early = base;
    now = now.plusSeconds(1);
    rebase(true);
    PointName stopped = pointOfTheSixthRelease(base, 1);
    PointName newest = pointOfTheSixthRelease(early, 3);

    prune(new Retention(1, Duration.ZERO));

    assertThat(newest()).isEqualTo(newest);
    assertThat(timeline().spans())
        .filteredOn(span -> span.kind() == TimelineSpan.Kind.RESTORABLE)
        .hasSize(2);
    assertThat(versions(stopped)).containsExactly(1L);
    assertThat(versions(newest)).containsExactly(1L, 2L, 3L);
    assertThat(catalog.archive().highestVersion(catalog.archive().points())).isEqualTo(4);

    assertThat(new Pruning(catalog, List.of(early.id())).run())
        .map(Pruning.Garbage::files)
        .contains(4);
    assertThat(versions(stopped)).containsExactly(1L);
  }

  /** Of a run of its own, with one more segment behind it. Their names have versions. */
  private PointName pointOfTheSixthRelease(Backup on, int writes) throws IOException {
    String id = new UUID(0, writes).toString();
    for (int i = 0; i <= writes; i++) {
      var segment = ChangeSegment.newBuilder().setFromToken(token(i)).setToToken(token(i + 1));
      segment.addChangesBuilder().setVersion(i + 1);
      var _ = catalog.archive().put(new SegmentId(id, i).pathPrefix() + (i + 1), segment.build());
    }
    var point = RestorePoint.newBuilder();
    point.addShardsBuilder().getViewBuilder().setSequence(writes);
    point
        .getChangesBuilder()
        .setFromToken(token(0))
        .setToToken(token(writes))
        .addStretchesBuilder()
        .setRun(id)
        .setCount(writes);
    now = now.plusSeconds(1);
    var name = new PointName(on.id(), on.id(), 0, now, HOUR, id, false);
    run.publish(name, point.build());
    return name;
  }

  @Test
  @SuppressWarnings("try") // The holds work by being open.
  void aReaderStopsEveryPruneAndAFollowerOnlyThatByARule() {
    String old = base.id();
    now = now.plus(HOUR);
    rebase(true);
    List<String> notices = new ArrayList<>();
    try (PruneGuard follower = PruneGuard.asBase(catalog, old, notices::add)) {
      assertThat(
              new Pruning(catalog, List.of(), new Retention(1, Duration.ZERO), notices::add).run())
          .isPresent();
      try (PruneGuard reader = PruneGuard.toRead(catalog, old, notices::add)) {
        assertThat(new Pruning(catalog, List.of(old), null, notices::add).run()).isPresent();
      }
      assertThat(catalog.ids()).contains(old);
      assertThat(new Pruning(catalog, List.of(old)).run()).isPresent();
    }

    assertThat(catalog.ids()).containsExactly(base.id());
    assertThat(notices)
        .map(notice -> notice.replaceAll(".*: ", ""))
        .containsExactly("a follower builds on it", "another command reads it");
  }

  @Test
  void basesThatComeBeforeTheirTimeDoNotCount() {
    spacing = Duration.ofDays(1);
    List<String> ids = new ArrayList<>(List.of(base.id()));
    for (int hours : List.of(1, 23, 0, 2, 22)) {
      now = now.plus(Duration.ofHours(hours));
      rebase(true);
      ids.add(base.id());
    }

    assertThat(new Retention(2, Duration.ZERO).expired(catalog, List.of(), notice -> {}))
        .isEqualTo(ids.subList(0, 2));
  }

  /** After an outage, a follower goes on from its last point, which has the older base. */
  @Test
  void aBaseThatTheFollowerPassedOverDoesNotCount() {
    spacing = HOUR;
    Backup old = base;
    point();
    rebase(true);
    base = old;
    point();
    point();
    rebase(true);
    point();

    assertThat(new Retention(2, Duration.ZERO).expired(catalog, List.of(), notice -> {})).isEmpty();
    rebase(true);
    point();
    assertThat(new Retention(2, Duration.ZERO).expired(catalog, List.of(), notice -> {}))
        .hasSize(2);
  }

  @Test
  void aBaseThatGetsAPointAfterItWasFoundExpiredStays() {
    Backup old = base;
    now = now.plus(HOUR);
    rebase(true);
    Pruning slow = new Pruning(catalog, List.of(), new Retention(1, Duration.ZERO), notice -> {});
    assertThat(slow.deleted()).containsExactly(old.id());
    base = old;
    PointName newest = point();

    assertThat(slow.run()).isPresent();
    assertThat(pointsOf(catalog)).containsExactly(newest);
  }

  @Test
  void aRestoreListsNoChangesAndReadsOnlyThoseSinceItsBase() throws IOException {
    IntStream.range(0, 20).forEach(hour -> point());
    rebase(true);
    point();
    PointName wanted = point();
    List<String> calls = new CopyOnWriteArrayList<>();
    ObjectStore store = catalog.store();
    InvocationHandler recording =
        (proxy, method, arguments) -> {
          calls.add(method.getName() + Arrays.toString(arguments));
          return method.invoke(store, arguments);
        };
    catalog =
        new BackupCatalog(
            (ObjectStore)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, recording),
            () -> now);

    assertThat(versions(newest())).containsExactly(21L, 22L);
    assertThat(catalog.archive().highestVersion(catalog.archive().points())).isEqualTo(22);

    assertThat(calls).noneMatch(call -> call.matches("(list|scan|names).changes.*"));
    assertThat(calls.stream().filter(call -> call.matches("open.(changes|points).*")).distinct())
        .containsExactlyInAnyOrder(
            "open[" + segmentPath(20) + "]",
            "open[" + segmentPath(21) + "]",
            "open[" + wanted.path() + "]");
  }

  @Test
  void aSegmentWithAnIngestHasItsOwnFormat() throws IOException {
    var id = new SegmentId(new UUID(1, 2).toString(), 7);
    var segment = ChangeSegment.newBuilder().setIngestToken("t");
    segment.addChangesBuilder().setKind(WatchChange.Kind.INGEST).setVersion(9);
    Path object = dir.resolve("changes/00000000-0000-0001-0000-000000000002_00000007_0");
    String golden =
        "cd1feb43ccd8f8f50695582f376dae1f639c8b3cb94d27de613562a87c7ec4b7"
            + "02"
            + "28b52ffd20094900002204080428092a0174";

    var _ = catalog.archive().put("changes/" + id.name(), segment.build());
    assertThat(Files.readAllBytes(object)[32]).isEqualTo((byte) 2);
    Files.write(object, HexFormat.of().parseHex(golden));
    assertThat(catalog.archive().segment(new SegmentId.Listed(id, 0, 0)))
        .isEqualTo(segment.build());
  }

  @Test
  void theNameOfAPartialPointSaysSo() {
    String id = "20300101-000000-000-abcd";
    String name =
        id + "_" + id + "_00000003_1000_60000_00000000-0000-0001-0000-000000000002_partial";
    var point =
        new PointName(
            id,
            id,
            3,
            Instant.ofEpochSecond(1),
            Duration.ofMinutes(1),
            new UUID(1, 2).toString(),
            true);

    assertThat(point.path()).isEqualTo("points/" + name);
    assertThat(PointName.parse(name)).contains(point);
  }

  /** All points of a destination, by base and number. */
  public static List<PointName> pointsOf(BackupCatalog catalog) {
    return catalog.archive().points().bases().stream()
        .flatMap(id -> catalog.archive().pointsOn(id).stream())
        .toList();
  }

  private String segmentPath(long segment) {
    return "changes/" + new SegmentId(run.run(), segment).name();
  }

  /** Of a watch that has one position. */
  public static String token(long at) {
    byte[] cursor =
        WatchCursor.newBuilder()
            .addPositions(WatchPosition.newBuilder().setSequence(at))
            .build()
            .toByteArray();
    return Base64.getUrlEncoder()
        .encodeToString(ByteBuffer.allocate(cursor.length + 5).put((byte) 1).put(cursor).array());
  }

  private void beginSeries() {
    rebase(true);
    series = base.id();
    number = 0;
  }

  private void rebase(boolean byTheFollower) {
    try (BackupWriter writer = catalog.begin(notice -> {})) {
      var shard =
          new Backup.Shard(2, ByteString.EMPTY, ByteString.EMPTY, sequence, "n1", List.of());
      base = new Backup(writer.newId(now), now, cluster, cluster, 3, List.of(shard), access);
      if (byTheFollower) {
        writer.commitAsBase(base.withSpacing(spacing));
      } else {
        writer.commit(base);
      }
    }
    chain =
        SegmentChain.newBuilder().setFromToken(token(sequence)).setToToken(token(sequence)).build();
  }

  private void write() {
    var segment = ChangeSegment.newBuilder().setFromToken(token(sequence));
    sequence++;
    segment.setToToken(token(sequence)).addChangesBuilder().setVersion(sequence);
    chain = run.append(segment.build()).apply(chain);
    segments++;
  }

  @CanIgnoreReturnValue
  private PointName point() {
    write();
    now = now.plus(HOUR);
    var name = new PointName(base.id(), series, number++, now, HOUR, run.run(), false);
    var point =
        RestorePoint.newBuilder().setChanges(chain).setNextSegment(segments).setAccess(access);
    point.addShardsBuilder().getViewBuilder().setSequence(sequence);
    run.publish(name, point.build());
    return name;
  }

  private PointName newest() {
    return timeline().newestOf(cluster).orElseThrow();
  }

  private Selection select() {
    return Selection.of(catalog, new Selection.Request(null, false, null), notice -> {});
  }

  private RestoreSource byDefault() {
    try (Selection chosen = select()) {
      return chosen.source();
    }
  }

  private Timeline timeline() {
    return Timeline.of(catalog);
  }

  private void prune(Retention keep) {
    Pruning pruning = new Pruning(catalog, keep.expired(catalog, List.of(), notice -> {}));
    Pruning.Garbage planned = pruning.plan();
    assertThat(pruning.run()).contains(planned);
  }

  private List<Long> versions(PointName point) throws IOException {
    List<Long> versions = new ArrayList<>();
    catalog
        .archive()
        .replay(
            catalog.read(point.base()),
            catalog.archive().read(point),
            (change, by) -> versions.add(change.getVersion()),
            bytes -> {});
    return versions;
  }

  private void assertNoticed(PointName point, String how) {
    assertThatThrownBy(() -> versions(point)).hasMessageContaining(how);
    assertThat(new Verification(catalog, bytes -> {}).problems(point.base()))
        .singleElement()
        .asString()
        .contains(how);
  }
}
