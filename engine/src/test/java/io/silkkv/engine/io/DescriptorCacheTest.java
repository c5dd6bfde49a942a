package io.silkkv.engine.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.Together;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class DescriptorCacheTest {
  private static final int LIMIT = 8;

  @RegisterExtension final Seeded seeded = new Seeded();

  private final AtomicInteger descriptors = new AtomicInteger();
  private final MemFileSystem disk = new MemFileSystem();
  private final DescriptorCache cache = new DescriptorCache(LIMIT);
  private final FileSystem files = cache.over(new Counting());
  private int processLimit = Integer.MAX_VALUE;

  @Test
  void manyFilesAreReadByManyThreadsThroughFewDescriptors() throws IOException {
    List<ReadableFile> all = open("/a", 100, 0);
    assertThat(descriptors).hasValue(LIMIT);

    Together.forEach(
        seeded.random().longs(4).boxed().toList(),
        seed ->
            new SplittableRandom(seed)
                .ints(2000, 0, all.size())
                .forEach(number -> assertThat(read(all.get(number))).isEqualTo(number)));

    assertThat(descriptors).hasValueLessThanOrEqualTo(LIMIT + 4);
    for (ReadableFile file : all) {
      file.close();
    }
    assertThatThrownBy(() -> read(all.get(0))).hasCauseInstanceOf(ClosedChannelException.class);
    assertThat(descriptors).hasValue(0);
  }

  @Test
  void aBusyFileKeepsItsDescriptorBesideAScanOfAllOthers() throws IOException {
    List<ReadableFile> all = open("/a", 100, 0);
    for (ReadableFile file : all.subList(1, 81)) {
      read(all.get(0));
      read(file);
    }
    assertThat(cache.reopens()).isBetween(81L, 83L);
  }

  @Test
  void readsGoOnWhenTheProcessHasNoDescriptorLeft() throws IOException {
    List<ReadableFile> all = open("/a", 30, 0);
    processLimit = LIMIT;
    for (int i = 0; i < all.size(); i++) {
      assertThat(read(all.get(i))).isEqualTo(i);
    }
  }

  @Test
  void aFileKeepsItsContentWhenItsNameGoesToAnother() throws IOException {
    List<ReadableFile> moved = open("/engine", 2, 10);
    List<ReadableFile> single = open("/single", 2, 20);
    List<ReadableFile> neighbours = open("/engine2", 30, 100);

    files.rename(Path.of("/engine"), Path.of("/replaced"));
    files.delete(Path.of("/single/0"));
    write(Path.of("/single/draft"), 99);
    files.rename(Path.of("/single/draft"), Path.of("/single/1"));
    List<ReadableFile> successors = open("/engine", 2, 50);
    neighbours.forEach(DescriptorCacheTest::read);

    assertThat(moved).map(DescriptorCacheTest::read).containsExactly(10, 11);
    assertThat(single).map(DescriptorCacheTest::read).containsExactly(20, 21);
    assertThat(successors).map(DescriptorCacheTest::read).containsExactly(50, 51);
    assertThat(descriptors).hasValue(LIMIT);
  }

  @Test
  void tooManyMovedFilesFailRatherThanReadTheirSuccessors() throws IOException {
    List<ReadableFile> moved = open("/engine", 10, 0);
    files.rename(Path.of("/engine"), Path.of("/replaced"));
    open("/engine", 10, 50);

    assertThat(read(moved.get(3))).isEqualTo(3);
    assertThatThrownBy(() -> read(moved.get(4))).hasCauseInstanceOf(ClosedChannelException.class);
    assertThat(descriptors).hasValue(LIMIT);
  }

  @Test
  void filesThatWereDamagedFromOutsideFailAndCanBeReplaced() throws IOException {
    List<ReadableFile> all = open("/engine", 30, 0);
    disk.delete(Path.of("/engine/0"));
    disk.truncate(Path.of("/engine/1"), 2);

    assertThatThrownBy(() -> read(all.get(0))).hasCauseInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> read(all.get(1))).hasMessageContaining("size changed");
    files.rename(Path.of("/engine"), Path.of("/damaged"));
    assertThat(files.list(Path.of("/damaged"))).hasSize(29);
  }

  /** Files 0, 1, ... that hold the numbers from {@code first} on. */
  private List<ReadableFile> open(String directory, int count, int first) throws IOException {
    files.createDirectories(Path.of(directory));
    List<ReadableFile> opened = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Path path = Path.of(directory, Integer.toString(i));
      write(path, first + i);
      opened.add(files.openUncached(path));
    }
    return opened;
  }

  private void write(Path path, int content) throws IOException {
    try (WritableFile file = files.create(path, IoClass.FLUSH)) {
      file.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, content));
    }
  }

  private static int read(ReadableFile file) {
    ByteBuffer content = ByteBuffer.allocate(Integer.BYTES);
    try {
      file.read(0, content, IoClass.CLIENT_READ);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return content.getInt(0);
  }

  private final class Counting extends ForwardingFileSystem {
    Counting() {
      super(disk);
    }

    @Override
    public ReadableFile openUncached(Path path) throws IOException {
      if (descriptors.get() >= processLimit) {
        throw new IOException("Too many open files");
      }
      ReadableFile file = super.openUncached(path);
      descriptors.incrementAndGet();
      return new ForwardingReadableFile(file) {
        @Override
        public void close() throws IOException {
          descriptors.decrementAndGet();
          super.close();
        }
      };
    }
  }
}
