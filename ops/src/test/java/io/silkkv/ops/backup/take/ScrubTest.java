package io.silkkv.ops.backup.take;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.backup.catalog.Backup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScrubTest {
  private static final Instant START = Instant.parse("2030-01-01T03:00:00Z");

  private final List<Backup.File> files =
      new Random(1)
          .longs(1_000)
          .mapToObj(bits -> new Backup.File("f", 1, HexFormat.of().toHexDigits(bits).repeat(4)))
          .toList();

  @ParameterizedTest
  @ValueSource(ints = {1, 24, 240, 720})
  void eachFileIsReadOnceInAPeriodHoweverOftenBackupsAreTaken(int hours) {
    Duration pause = Duration.ofHours(hours);
    long backups = Scrub.PERIOD.dividedBy(pause);
    List<Backup.File> read = new ArrayList<>();
    for (int i = 0; i < backups; i++) {
      Instant last = START.plus(pause.multipliedBy(i));
      List<Backup.File> share =
          files.stream().filter(new Scrub(last, last.plus(pause), 0, 0)).toList();
      assertThat(share.size()).isLessThan((int) (2L * files.size() / backups) + 10);
      read.addAll(share);
    }
    assertThat(read).containsExactlyInAnyOrderElementsOf(files);
  }

  @Test
  void withoutAnEarlierDateOnlyTheSampleIsRead() {
    assertThat(files).noneMatch(new Scrub(START.plusSeconds(9_000), START, 0, 0));
    assertThat(files).filteredOn(new Scrub(null, START, 0.1, -5)).hasSizeBetween(70, 130);
    assertThat(files).allMatch(new Scrub(null, START, 1, -5));
  }
}
