package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ChangeEngineOptionsRequest;
import io.silkkv.v1.ChangeEngineOptionsResponse;
import io.silkkv.v1.EngineOptionStatus;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings {@code engine.*} reach the engines of the shards. */
class StorageSettingsTest extends SettingsFixture {
  private static final int KEYS = 2_000;

  /** Bounds for the reads of 40 calls. Background work reads a little too. */
  private static final int FEW = 20;

  private static final int MANY = 30;

  /** Every flush is compacted into the last level. */
  private static final String COMPACTING = "engine.options=l0-compaction-trigger=1";

  @Test
  void theRemediesOfTheUpgradeGuideAreInForce() {
    assertThat(optionsInForce())
        .containsEntry("compression", "zstd,zstd,zstd")
        .containsEntry("space-overhead-percent", "30");
    assertThat(
            optionsInForce(
                "engine.compression-upper=none",
                "engine.compression-middle=lz4",
                "engine.options=space-overhead-percent=0"))
        .containsEntry("compression", "none,lz4,zstd")
        .containsEntry("space-overhead-percent", "0");
  }

  /** As {@code silkkv options} lists them. */
  private Map<String, String> optionsInForce(String... settings) {
    startOne(settings);
    var answer = new CompletableFuture<Optional<ChangeEngineOptionsResponse>>();
    cluster.call(
        leader,
        AdminGrpc.getChangeEngineOptionsMethod(),
        ChangeEngineOptionsRequest.getDefaultInstance(),
        answer::complete);
    return await(answer).orElseThrow().getOptionsList().stream()
        .collect(Collectors.toMap(EngineOptionStatus::getName, EngineOptionStatus::getValue));
  }

  @ParameterizedTest
  @CsvSource({
    "engine.compression-upper=auto, true, true",
    "engine.compression-upper=none, false, true",
    "engine.compression-middle=none, false, true",
    "engine.compression-last=none, false, false"
  })
  void levelsWithoutACompressionOfTheirOwnTakeThatOfTheNext(
      String setting, boolean first, boolean last) {
    assertThat(isCompressed(flushed(setting))).as("level 0").isEqualTo(first);
    assertThat(isCompressed(compacted(setting, COMPACTING))).as("the last level").isEqualTo(last);
  }

  private static boolean isCompressed(EngineStats.Level level) {
    return level.bytes() < level.rawBytes() * 3 / 4;
  }

  @Test
  void aDictionaryShrinksSmallSimilarValuesInTheLastLevel() {
    assertThat(compacted(COMPACTING, "engine.dictionary-bytes=16KiB").bytes())
        .isLessThan(compacted(COMPACTING).bytes() * 3 / 4);
  }

  @Test
  void bloomBitsSpareReadsOfAbsentKeysInLevelZero() {
    flushed();
    assertThat(readsForAbsentKeys()).isLessThan(FEW);
    flushed("engine.bloom-bits=0");
    assertThat(readsForAbsentKeys()).isGreaterThan(MANY);
  }

  @Test
  void theLastLevelHasBloomBitsOfItsOwn() {
    compacted(COMPACTING, "engine.bloom-bits=0");
    assertThat(readsForAbsentKeys()).isLessThan(FEW);
    compacted(COMPACTING, "engine.bloom-bits-last=0");
    assertThat(readsForAbsentKeys()).isGreaterThan(MANY);
  }

  private long readsForAbsentKeys() {
    return tableReadsOf(i -> getOf(key(i) + "-absent"));
  }

  @Test
  void aKeyPrefixSparesReadsOfScansWithinAnAbsentPrefix() {
    IntFunction<StreamCall.Builder> scans =
        i ->
            StreamCall.newBuilder()
                .setScan(
                    ScanRequest.newBuilder()
                        .setStart(bytes(key(i) + "/a"))
                        .setEnd(bytes(key(i) + "/z")));
    flushed();
    assertThat(tableReadsOf(scans)).isGreaterThan(MANY);
    flushed("engine.key-prefix=until:/");
    assertThat(tableReadsOf(scans)).isLessThan(FEW);
  }

  @Test
  void blocksAreReadAgainIfTheCacheCannotHoldThem() {
    assertThat(readsOfASecondRound()).isLessThan(FEW);
    assertThat(readsOfASecondRound("engine.block-cache-bytes=16KiB")).isGreaterThan(MANY);
  }

  private long readsOfASecondRound(String... settings) {
    flushed(settings);
    assertThat(tableReadsOf(i -> getOf(key(i)))).isGreaterThan(MANY);
    return tableReadsOf(i -> getOf(key(i)));
  }

  /** The reads of SST files for 40 calls, which are spread over the numbers of the keys. */
  private long tableReadsOf(IntFunction<StreamCall.Builder> calls) {
    AtomicLong reads = new AtomicLong();
    leader.failWhen(call -> {
      if (isTableRead(call)) {
        reads.incrementAndGet();
      }
      return false;
    });
    for (int i = 0; i < KEYS; i += KEYS / 40) {
      succeed(calls.apply(i));
    }
    return reads.get();
  }

  @Test
  void aMemtableIsFlushedAtItsSize() {
    assertThat(flushedOfTheKeys()).isLessThan(1 << 10);
    assertThat(flushedOfTheKeys("engine.memtable-bytes=64KiB")).isGreaterThan(64 << 10);
  }

  private long flushedOfTheKeys(String... settings) {
    startOne(settings);
    awaitTheFirstFlush();
    storeSimilarValues();
    world.run(Duration.ofSeconds(3));
    return engine().stats().flushedBytes();
  }

  /** Starts a node that has the keys in level 0. */
  @CanIgnoreReturnValue
  private EngineStats.Level flushed(String... settings) {
    startOne(settings);
    storeSimilarValues();
    flush();
    return onlyLevel();
  }

  /** Starts a node that has the keys in the last level. */
  @CanIgnoreReturnValue
  private EngineStats.Level compacted(String... settings) {
    startOne(settings);
    // Twice, because a file that overlaps no other may be moved as it is.
    for (int round = 0; round < 2; round++) {
      storeSimilarValues();
      flush();
      timeUntil(() ->
          engine().stats().levels().stream()
              .noneMatch(level -> level.level() == 0 && level.files() > 0));
    }
    return onlyLevel();
  }

  private EngineStats.Level onlyLevel() {
    return Iterables.getOnlyElement(
        engine().stats().levels().stream().filter(level -> level.files() > 0).toList());
  }

  /** A block has too few of them to hold a text twice. */
  private void storeSimilarValues() {
    List<String> texts = Stream.generate(() -> noise(100).repeat(2)).limit(40).toList();
    store(KEYS, i -> texts.get(i % texts.size()));
  }
}
