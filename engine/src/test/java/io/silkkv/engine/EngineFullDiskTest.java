package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.volume.VolumeSpace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An engine on a volume of 8 MiB, whose owner takes puts as a node does. */
class EngineFullDiskTest {
  private static final long TOTAL = 8 << 20;
  private static final long RESERVE = TOTAL / 20;
  private static final EngineOptions OPTIONS =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, TOTAL / 128)
          .set(EngineOption.TARGET_FILE_BYTES, TOTAL / 128)
          .set(EngineOption.LEVEL_BASE_BYTES, TOTAL / 32)
          .set(EngineOption.COMPRESSION, TierCompression.all(Compression.NONE))
          .build();

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem files = new MemFileSystem();
  private final EngineFixture fixture = new EngineFixture(files, OPTIONS);
  private final NavigableMap<String, String> model = new TreeMap<>();
  private long otherData;
  private long leastFree = TOTAL;

  EngineFullDiskTest() {
    fixture.resources.keepWithin(() -> new VolumeSpace(TOTAL, free(), RESERVE, false));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private long free() {
    long free = TOTAL - otherData;
    try {
      for (String name : files.list(EngineFixture.DIRECTORY)) {
        free -= files.size(EngineFixture.DIRECTORY.resolve(name));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    leastFree = Math.min(leastFree, free);
    return free;
  }

  private void fill() {
    while (free() - fixture.resources.unflushedBytes() > RESERVE) {
      String key = String.format(Locale.ROOT, "%08x", seeded.random().nextInt());
      model.put(key, key.repeat(250));
      fixture.put(key, key.repeat(250));
      if (fixture.engine.wantsRotation()) {
        fixture.rotate("");
      }
    }
    fixture.rotate("");
  }

  private void idle(int seconds) {
    for (int i = 0; i < seconds; i++) {
      fixture.pass(1);
      fixture.resources.ticker().tick();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 0", "true, 1000", "false, 1000"})
  void randomPutsFillTheVolumeAndDeletesFreeItAgain(boolean byRange, String blobMinBytes) {
    fixture.settings.change(Map.of("blob-min-bytes", blobMinBytes));
    fill();
    assertThat(model.size() * 2_000L).isGreaterThan(TOTAL * 7 / 10);
    assertThat(fixture.engine.acceptsWrites()).isTrue();

    List<String> deleted = new ArrayList<>(model.keySet());
    deleted.removeIf(key -> byRange ? key.compareTo("8") < 0 : key.hashCode() % 2 == 0);
    if (byRange) {
      fixture.write(new WriteBatch().deleteRange(Slice.utf8("8"), Slice.utf8("g")));
    } else {
      deleted.forEach(fixture::delete);
    }
    deleted.forEach(model::remove);
    fixture.rotate("");
    idle(60);

    assertThat(free()).isGreaterThan(TOTAL / 3);
    assertThat(leastFree).isPositive();
    assertThat(fixture.told.failures).isEmpty();
    fixture.reopen();
    model.forEach((key, value) -> assertThat(fixture.get(key)).isEqualTo(value));
    assertThat(deleted).allMatch(key -> fixture.get(key) == null);
  }

  @ParameterizedTest
  @CsvSource({"0, 95", "1000, 95", "1000, 70"})
  void aSmallDeleteIsFreedOnAFullDiskIfThatLeavesHalfOfTheReserve(
      String blobMinBytes, int percentFree) {
    fixture.settings.change(Map.of("blob-min-bytes", blobMinBytes, "target-file-bytes", "1MiB"));
    for (int i = 0; i < 70; i++) {
      fixture.put("key" + (100 + i), "v".repeat(2000));
    }
    fixture.rotate("");
    idle(30);
    otherData = free() - RESERVE * percentFree / 100;
    long before = free();

    fixture.write(new WriteBatch().deleteRange(Slice.utf8("key110"), Slice.utf8("key114")));
    fixture.rotate("");
    idle(30);

    assertThat(free() - before > 3 * 2000).isEqualTo(percentFree == 95);
    assertThat(fixture.get("key114")).hasSize(2000);
  }

  @Test
  void deletesAreTakenThoughLevelZeroCannotBeCompacted() {
    fill();
    otherData = free() - RESERVE / 4 - (80 << 10);

    for (String key :
        model.keySet().stream().limit(3L * OPTIONS.get(EngineOption.L0_STOP_WRITES)).toList()) {
      assertThat(fixture.engine.acceptsWrites()).isTrue();
      fixture.delete(key);
      assertThat(fixture.rotate("")).isCompleted();
    }
    assertThat(leastFree).isPositive();
  }

  @Test
  void jobsThatMayNotFitLeaveSpaceForTheManifest() {
    fill();
    model.keySet().stream().filter(key -> key.hashCode() % 2 == 0).forEach(fixture::delete);
    AtomicBoolean filled = new AtomicBoolean();
    fixture.resources.keepWithin(() -> {
      if (fixture.resources.unflushedBytes() == 0 && !filled.getAndSet(true)) {
        otherData = free() - RESERVE / 8;
      }
      return new VolumeSpace(TOTAL, free(), RESERVE, false);
    });

    fixture.rotate("");
    idle(30);
    assertThat(filled).isTrue();

    otherData = 0;
    idle(60);
    assertThat(leastFree).isPositive();
    assertThat(free()).isGreaterThan(TOTAL / 3);
  }

  @Test
  void aFlushWaitsForDiskSpace() {
    fixture.put("key", "value");
    otherData = free();

    CompletableFuture<LogPosition> flush = fixture.rotate("");
    idle(3);
    assertThat(flush).isNotDone();
    assertThat(fixture.get("key")).isEqualTo("value");

    otherData = 0;
    idle(1);
    assertThat(flush).isCompleted();
    assertThat(fixture.told.failures).isEmpty();
  }
}
