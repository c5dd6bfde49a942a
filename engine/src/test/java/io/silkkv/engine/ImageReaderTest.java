package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.tools.ImageReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ImageReaderTest {
  private static final int KEYS = 200;
  private static final Slice END = Slice.wrap(new byte[] {-1, -1, -1, -1, -1});
  private static final Path SCRATCH = Path.of("/scratch");

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem files = new MemFileSystem();
  private final EngineFixture node =
      new EngineFixture(files, EngineFixture.BLOBS, BackgroundJobs.manual(), 1);
  private final StorageEngine engine = node.engine;
  private final EngineModel model = new EngineModel();
  private final List<String> fetched = new ArrayList<>();
  private int maxFiles;

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void showsARangeAsOfItsSequence() throws Exception {
    RandomGenerator random = seeded.random();
    for (int round = 0; round < 40; round++) {
      churn(random);
      long sequence = engine.applied().sequence();
      NavigableMap<Slice, Slice> expected = new TreeMap<>();
      model.state().forEach((key, value) -> expected.put(key, value.value()));
      Path image = Path.of("/data/" + round);
      ReadView pin = engine.view();
      try (pin) {
        churn(random);
        flush();
        var _ = engine.checkpoint(image);
      }
      Slice at = EngineModel.randomKey(random, KEYS);
      assertThat(scan(image, sequence, Slice.EMPTY, at))
          .isEqualTo(List.copyOf(expected.headMap(at).entrySet()));
      assertThat(scan(image, sequence, at, END))
          .isEqualTo(List.copyOf(expected.tailMap(at).entrySet()));
    }
  }

  @Test
  void fetchesOnlyTheTablesOfTheRangeAndDropsThoseBehindIt() throws Exception {
    for (char key = 'a'; key <= 'h'; key++) {
      write(new WriteBatch().put(Slice.utf8("" + key), Slice.EMPTY));
      flush();
    }
    Path image = Path.of("/data/image");
    long sequence = engine.checkpoint(image).sequence();
    assertThat(scan(image, sequence, Slice.utf8("c"), Slice.utf8("g"))).hasSize(4);
    assertThat(fetched).filteredOn(name -> name.endsWith(".sst")).hasSize(4);
    assertThat(maxFiles).as("CURRENT, the manifest and one table").isEqualTo(3);
  }

  @Test
  void fetchesEachBlobFileOnceAndDropsThoseBehindIt() throws Exception {
    for (char key = 'a'; key <= 'h'; key++) {
      Slice value = Slice.utf8("v".repeat(100));
      write(new WriteBatch().put(Slice.utf8(key + "1"), value).put(Slice.utf8(key + "2"), value));
      flush();
    }
    Path image = Path.of("/data/image");
    long sequence = engine.checkpoint(image).sequence();

    assertThat(scan(image, sequence, Slice.utf8("c"), Slice.utf8("g"))).hasSize(8);
    assertThat(fetched).filteredOn(name -> name.endsWith(".sst")).hasSize(8);
    assertThat(maxFiles).as("CURRENT, the manifest, a table and its blob file").isEqualTo(4);
  }

  private List<Map.Entry<Slice, Slice>> scan(Path directory, long sequence, Slice start, Slice end)
      throws Exception {
    files.createDirectories(SCRATCH);
    List<String> names = files.list(directory);
    ImageReader.Image image =
        new ImageReader.Image() {
          @Override
          public List<String> names() {
            return names;
          }

          @Override
          public void fetch(String name, Path target) throws IOException {
            files.link(directory.resolve(name), target);
            fetched.add(name);
            maxFiles = Math.max(maxFiles, files.list(SCRATCH).size());
          }
        };
    List<Map.Entry<Slice, Slice>> found = new ArrayList<>();
    new ImageReader(files, SCRATCH)
        .scan(
            image,
            sequence,
            start,
            end,
            (key, value) -> found.add(Map.entry(key.copy(), value.copy())));
    assertThat(files.list(SCRATCH)).isEmpty();
    return found;
  }

  private void churn(RandomGenerator random) {
    for (int left = random.nextInt(30); left > 0; left--) {
      write(EngineModel.randomBatch(random, KEYS));
      switch (random.nextInt(6)) {
        case 0, 1 -> flush();
        case 2 -> node.jobs.runOne(JobPool.L0);
        case 3 -> node.jobs.runOne(JobPool.DEEP);
        case 4 -> node.apply(model.appendIngest(random, KEYS));
        default -> {}
      }
    }
  }

  private void write(WriteBatch batch) {
    node.apply(model.append(batch));
  }

  private void flush() {
    var flushed = engine.rotate(new byte[0]);
    while (!flushed.isDone()) {
      assertThat(node.jobs.runOne(JobPool.FLUSH)).isTrue();
    }
    assertThat(flushed).isCompleted();
  }
}
