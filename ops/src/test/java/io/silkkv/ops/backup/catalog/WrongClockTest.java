package io.silkkv.ops.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.store.DirectoryStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order and the retention of backups when a wall clock is wrong. */
class WrongClockTest {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final Retention ONE = new Retention(1, Duration.ZERO);
  private static final Retention WEEK = new Retention(1, Duration.ofDays(7));

  private final List<String> notices = new ArrayList<>();
  private volatile Instant now = START;
  private BackupCatalog catalog;

  @BeforeEach
  void open(@TempDir Path dir) {
    catalog = new BackupCatalog(new DirectoryStore(dir), () -> now);
  }

  @ParameterizedTest
  @ValueSource(ints = {-20_000, -1, 1, 20_000, 4_000_000})
  void idsKeepTheOrderEvenWithoutWrites(int wrongDays) {
    List<String> ids = List.of(take(0, "1"), take(wrongDays, "1"), take(0, "1"), take(0, "1"));

    assertThat(catalog.ids()).isEqualTo(ids);
    assertThat(newest()).containsExactly(ids.get(3));
    assertThat(expired(ONE)).isEqualTo(ids.subList(0, 3));
  }

  @ParameterizedTest
  @ValueSource(strings = {"9 m 4", "9 m 3 t 4", "9 f 10 m 3", "10"})
  void laterWritesOutrankAnIdInTheFuture(String afterWritesSplitsOrMerges) {
    String ahead = takeAsOlderRelease(2, "9 m 3");
    String later = takeAsOlderRelease(0, afterWritesSplitsOrMerges);

    assertThat(catalog.history().backups())
        .map(BackupCatalog.Summary::id)
        .containsExactly(ahead, later);
    assertThat(newest()).containsExactly(later);
    assertThat(expired(ONE)).containsExactly(ahead);
  }

  @Test
  void whenIdsAndWritesDisagreeBothStayUntilTheNextBackup() {
    String first = takeAsOlderRelease(0, "1");
    String behind = takeAsOlderRelease(-400, "2");

    assertThat(expired(ONE)).isEmpty();
    assertThat(notices).singleElement().asString().contains(first, behind, "a clock was wrong");

    String next = take(0, "3");
    assertThat(catalog.history().doubt()).isEmpty();
    assertThat(newest()).containsExactly(next);
    assertThat(expired(new Retention(2, Duration.ZERO))).doesNotContain(behind);
    assertThat(expired(WEEK)).isEmpty();
    assertThat(expired(ONE)).containsExactly(first, behind);
  }

  @Test
  void aClusterThatWasPutBackKeepsTheNewestOfBothLines() {
    List<String> ids = List.of(take(-3, "8"), take(-2, "9"), take(-1, "2"), take(0, "3"));

    assertThat(expired(ONE)).containsExactlyInAnyOrder(ids.get(0), ids.get(2));
    assertThat(catalog.history().doubt().orElseThrow()).contains("earlier state");
  }

  @Test
  void ofTwoBackupsAtOnceTheLaterCutIsNewer() {
    try (BackupWriter slow = catalog.begin(notices::add)) {
      take(1, "1");
      String early = take(0, "2");
      String late = commit(slow, slow.newId(START), START.plusSeconds(1), "3");

      assertThat(late).isLessThan(early);
      assertThat(newest()).containsExactly(late);
    }
  }

  @Test
  void dailyBackupsExpireByTheirAge() {
    List<String> ids = daily(-9, 0);

    assertThat(expired(WEEK)).isEqualTo(ids.subList(0, 3));
    assertThat(notices).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {-400, -1, 1, 3, 400})
  void aWrongClockAtThePruneExpiresNothing(int wrongDays) {
    daily(-6, 0);
    now = day(wrongDays);

    assertThat(expired(WEEK)).isEmpty();
    assertThat(notices).hasSize(wrongDays > 0 ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {-400, -3, 1, 3, 400})
  void aClockThatStaysWrongForBackupsAndPrunesExpiresNothingEarly(int wrongDays) {
    List<String> ids = daily(-5, 0);
    for (int day = 1; day <= 16; day++) {
      now = day(day + wrongDays);
      ids.add(take(day + wrongDays, String.valueOf(100 + day)));
      List<String> expired = expired(WEEK);
      assertThat(expired).isSubsetOf(ids.subList(0, Math.max(0, ids.size() - 7)));
      assertThat(new Pruning(catalog, expired).run()).isPresent();
    }
    assertThat(catalog.ids()).hasSize(7);
  }

  @ParameterizedTest
  @ValueSource(ints = {-400, 400})
  void aBackupWithAWrongDateExpiresWithTheNextOne(int wrongDays) {
    daily(-3, -1);
    String wrong = take(wrongDays, "100");
    daily(1, 7);
    now = day(7);
    assertThat(expired(WEEK)).isNotEmpty().doesNotContain(wrong);

    daily(8, 8);
    now = day(8);
    assertThat(expired(WEEK)).hasSize(5).contains(wrong);
  }

  private List<String> daily(int from, int to) {
    List<String> ids = new ArrayList<>();
    for (int day = from; day <= to; day++) {
      ids.add(take(day, String.valueOf(100 + day)));
    }
    return ids;
  }

  private String take(int day, String sequences) {
    return take(day, sequences, writer -> writer.newId(day(day)));
  }

  private String take(int day, String sequences, Function<BackupWriter, String> id) {
    try (BackupWriter writer = catalog.begin(notices::add)) {
      return commit(writer, id.apply(writer), day(day), sequences);
    }
  }

  /** With an id that comes from the clock alone. */
  private String takeAsOlderRelease(int day, String sequences) {
    return take(day, sequences, writer -> BackupIds.next(List.of(), day(day), new UUID(0, 0)));
  }

  /**
   * @param sequences of the shards, with the keys at which they meet between them
   */
  private static String commit(BackupWriter writer, String id, Instant taken, String sequences) {
    String[] words = (" " + sequences + " ").split(" ", -1);
    List<Backup.Shard> shards = new ArrayList<>();
    for (int i = 1; i < words.length; i += 2) {
      ByteString start = ByteString.copyFromUtf8(words[i - 1]);
      ByteString end = ByteString.copyFromUtf8(words[i + 1]);
      shards.add(new Backup.Shard(i, start, end, Long.parseLong(words[i]), "n1", List.of()));
    }
    writer.commit(new Backup(id, taken, "c", "c", 3, shards, ByteString.EMPTY));
    return id;
  }

  private static Instant day(int day) {
    return START.plus(Duration.ofDays(day));
  }

  private List<String> newest() {
    return catalog.history().newest().stream().map(BackupCatalog.Summary::id).toList();
  }

  private List<String> expired(Retention retention) {
    return retention.expired(catalog, List.of(), notices::add);
  }
}
