package io.silkkv.raftsm.history;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** The directory of a node's history, and the limits that its shards share. Thread-safe. */
final class HistoryFiles {
  private final FileSystem files;
  private final Path directory;
  private final HistoryOptions options;
  private final LongSupplier nanoTime;
  private final AtomicLong lastNumber = new AtomicLong();
  private final AtomicLong memoryBytes = new AtomicLong();
  private final LongAdder failures = new LongAdder();

  /** By number, so the oldest is first. */
  private final ConcurrentNavigableMap<Long, HistoryFile> all = new ConcurrentSkipListMap<>();

  HistoryFiles(FileSystem files, Path directory, HistoryOptions options, LongSupplier nanoTime) {
    this.files = files;
    this.directory = directory;
    this.options = options;
    this.nanoTime = nanoTime;
  }

  /** Finds the files of earlier runs; oldest first. */
  Collection<HistoryFile> load() throws IOException {
    for (String name : files.exists(directory) ? files.list(directory) : List.<String>of()) {
      HistoryFile file = HistoryFile.found(files, directory, name, now());
      if (file != null) {
        all.put(file.number(), file);
        lastNumber.accumulateAndGet(file.number(), Math::max);
      }
    }
    return all.values();
  }

  HistoryFile add(long shardId, long after) {
    HistoryFile file =
        HistoryFile.named(files, directory, lastNumber.incrementAndGet(), shardId, after, now());
    all.put(file.number(), file);
    return file;
  }

  WritableFile create(HistoryFile file) throws IOException {
    files.createDirectories(directory);
    return files.create(file.path(), IoClass.METADATA);
  }

  void syncNames() throws IOException {
    files.syncDirectory(directory);
  }

  void delete(HistoryFile file) throws IOException {
    all.remove(file.number());
    if (files.exists(file.path())) {
      files.delete(file.path());
    }
  }

  /** The files that are too old, or too many. */
  List<HistoryFile> expired() {
    List<HistoryFile> expired = new ArrayList<>();
    long excess = diskBytes() - options.bytes();
    long oldest = now() - options.age().toNanos();
    for (HistoryFile file : all.values()) {
      if (excess > 0 || file.writtenNanos() - oldest < 0) {
        expired.add(file);
        excess -= file.size();
      }
    }
    return expired;
  }

  long diskBytes() {
    return all.values().stream().mapToLong(HistoryFile::size).sum();
  }

  /** Of the records that all shards hold in memory. */
  AtomicLong memoryBytes() {
    return memoryBytes;
  }

  LongAdder failures() {
    return failures;
  }

  HistoryOptions options() {
    return options;
  }

  long now() {
    return nanoTime.getAsLong();
  }
}
