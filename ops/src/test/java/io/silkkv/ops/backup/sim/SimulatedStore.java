package io.silkkv.ops.backup.sim;

import io.silkkv.ops.backup.sim.Scheduler.Program;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.backup.store.OutageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A bucket in memory. Requests take time, may fail before or after their effect, and are paged. */
final class SimulatedStore implements ObjectStore {
  private static final int PAGE = 16;

  final NavigableMap<String, Stored> objects = new TreeMap<>();

  /** Told the path of each object that a program is about to delete. */
  Consumer<String> beforeDelete = path -> {};

  Consumer<String> afterPut = path -> {};

  /** Of the requests, so many in a thousand fail. */
  int failuresPerMille;

  private final Scheduler scheduler;
  private final RandomGenerator random;

  static final class Stored {
    byte[] content;
    final Instant modified;

    Stored(byte[] content, Instant modified) {
      this.content = content;
      this.modified = modified;
    }
  }

  SimulatedStore(Scheduler scheduler, RandomGenerator random) {
    this.scheduler = scheduler;
    this.random = random;
  }

  private void request() throws IOException {
    Program caller = scheduler.current();
    if (!caller.instant) {
      caller.request(Duration.ofMillis(random.nextInt(random.nextInt(20) == 0 ? 2_000 : 50)));
      mayFail();
    }
  }

  private void mayFail() throws IOException {
    if (random.nextInt(1000) < failuresPerMille) {
      scheduler.current().disturbed = true;
      throw new OutageException("the store is out", new IOException());
    }
  }

  /** An observer has no right to write. */
  private void write(String path) throws IOException {
    if (scheduler.current().instant) {
      throw new AccessDeniedException(path);
    }
    request();
  }

  @Override
  public Draft draft() {
    var content = new ByteArrayOutputStream();
    return new Draft() {
      @Override
      public void write(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        content.writeBytes(copy);
      }

      @Override
      public void publish(String path) throws IOException {
        SimulatedStore.this.write(path);
        objects.put(path, new Stored(content.toByteArray(), scheduler.now()));
        afterPut.accept(path);
        mayFail();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public InputStream open(String path) throws IOException {
    request();
    Stored object = objects.get(path);
    if (object == null) {
      throw new NoSuchFileException(path);
    }
    return new ByteArrayInputStream(object.content);
  }

  @Override
  public void scan(String folder, List<Range> ranges, Sink<Item> sink) throws IOException {
    for (Range range : ranges) {
      scan(folder, range.first(), range.last(), sink);
    }
  }

  private void scan(String folder, String first, String last, Sink<Item> sink) throws IOException {
    String from = first;
    while (true) {
      request();
      List<Item> page =
          objects.subMap(folder + "/" + from, true, folder + "/" + last, true).entrySet().stream()
              .limit(PAGE)
              .map(each ->
                  new Item(
                      each.getKey().substring(folder.length() + 1),
                      each.getValue().content.length,
                      each.getValue().modified,
                      false))
              .toList();
      for (Item item : page) {
        sink.accept(item);
      }
      if (page.size() < PAGE || page.get(PAGE - 1).name().equals(last)) {
        return;
      }
      from = page.get(PAGE - 1).name() + "\0";
    }
  }

  @Override
  public void delete(String path) throws IOException {
    write(path);
    if (objects.containsKey(path)) {
      beforeDelete.accept(path);
      objects.remove(path);
    }
    mayFail();
  }

  @Override
  public void deleteDrafts(Instant before) {}

  @Override
  public void close() {}

  @Override
  public String toString() {
    return "store";
  }
}
