package io.silkkv.raftsm.shard;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Puts a received checkpoint in the place of a replica's engine so that a crash at any moment
 * leaves either the old or the new one. The directories of a replica:
 *
 * <pre>
 * engine     what the replica uses
 * incoming   a checkpoint that is being received; may be incomplete, the next attempt goes on with it
 * made       a checkpoint that a split or merge is making
 * rebuilt    a checkpoint that a rebuild is making; flawed and borrowed are what it reads
 * ready      a complete checkpoint, to be swapped in
 * replaced   the engine before the last swap; to be deleted
 * damaged    an engine that could not be opened; deleted by the next swap
 * </pre>
 *
 * <p>A complete checkpoint becomes {@code ready} first, and {@link #finish} runs again at every
 * start. Not thread-safe.
 */
final class CheckpointSwap {
  static final String MADE = "made";
  static final String FLAWED = "flawed";
  static final String BORROWED = "borrowed";
  static final String REBUILT = "rebuilt";

  /** Other releases receive into {@code repair}, and merge {@code left} and {@code right}. */
  private static final List<String> NAMES =
      List.of(
          "engine",
          "incoming",
          "repair",
          MADE,
          "left",
          "right",
          "ready",
          "replaced",
          "damaged",
          FLAWED,
          BORROWED,
          REBUILT);

  private final FileSystem files;
  private final Path directory;

  /** Whether this process has synced the name of the directory. Any thread may set it. */
  private volatile boolean named;

  /**
   * @param directory the replica's own directory; the group of the same number has its files there
   *     too
   */
  CheckpointSwap(FileSystem files, Path directory) {
    this.files = files;
    this.directory = directory;
  }

  Path engine() {
    return directory.resolve("engine");
  }

  Path incoming() {
    return directory.resolve("incoming");
  }

  /** A name that is free, for files that are of no use after a crash. */
  Path scratch(String name) throws IOException {
    createIfNeeded();
    deleteDirectory(directory.resolve(name));
    return directory.resolve(name);
  }

  void deleteRebuildFiles() throws IOException {
    deleteAll(FLAWED, BORROWED, REBUILT);
  }

  void deleteMergeFiles() throws IOException {
    deleteAll(MADE, "left", "right");
  }

  private void deleteAll(String... names) throws IOException {
    for (String name : names) {
      deleteDirectory(directory.resolve(name));
    }
  }

  private Path ready() {
    return directory.resolve("ready");
  }

  private Path damaged() {
    return directory.resolve("damaged");
  }

  private Path replaced() {
    return directory.resolve("replaced");
  }

  /** Whether the replica has data, or will have some when it is opened. */
  boolean exists() throws IOException {
    return files.exists(engine()) || files.exists(ready());
  }

  /** Deletes all of the shard. A crash leaves its engine intact or absent. */
  boolean delete() throws IOException {
    if (!files.exists(directory)) {
      return false;
    }
    List<String> found = new ArrayList<>(files.list(directory));
    found.retainAll(NAMES);
    for (Path whole : List.of(ready(), engine())) {
      if (files.exists(whole)) {
        files.rename(whole, scratch("replaced"));
        files.syncDirectory(directory);
      }
    }
    if (!found.isEmpty()) {
      for (String name : NAMES) {
        deleteDirectory(directory.resolve(name));
      }
    }
    return !found.isEmpty();
  }

  /**
   * Declares that the received files are complete and durable.
   *
   * @param received {@link #incoming} or a {@link #scratch} directory
   * @throws IOException also when an earlier checkpoint waits to be swapped in: it is never
   *     replaced, because the log before it may be gone, and this one begins after that log
   */
  void commit(Path received) throws IOException {
    if (files.exists(ready())) {
      throw new IOException("a checkpoint waits to be swapped in: " + ready());
    }
    files.rename(received, ready());
    files.syncDirectory(directory);
  }

  /**
   * Makes the first engine of a new shard by one rename. Opening the engine makes that durable.
   *
   * @return false when the checkpoint needs {@link #commit} and {@link #finish} instead
   */
  boolean placeFirst(Path checkpoint) throws IOException {
    if (!checkpoint.endsWith(MADE) || exists() || hasSetAside()) {
      return false;
    }
    createDirectory();
    files.rename(checkpoint, engine());
    return true;
  }

  /**
   * Swaps a complete checkpoint in, if there is one. No engine may be open.
   *
   * @return whether there was one
   */
  boolean finish() throws IOException {
    createDirectory();
    if (!files.exists(ready())) {
      deleteDirectory(replaced());
      return false;
    }
    if (files.exists(engine())) {
      deleteDirectory(replaced());
      files.rename(engine(), replaced());
      files.syncDirectory(directory);
    }
    files.rename(ready(), engine());
    files.syncDirectory(directory);
    deleteDirectory(replaced());
    deleteDirectory(damaged());
    deleteDirectory(directory.resolve("repair"));
    return true;
  }

  /** Puts an engine that cannot be opened aside, so that an empty one can wait for a copy. */
  void setAside() throws IOException {
    deleteDirectory(damaged());
    files.rename(engine(), damaged());
    files.syncDirectory(directory);
  }

  boolean hasSetAside() throws IOException {
    return files.exists(damaged());
  }

  /** Deletes the engine, and one that was set aside. A crash leaves it intact or absent. */
  void discard() throws IOException {
    if (files.exists(engine())) {
      files.rename(engine(), scratch("replaced"));
      files.syncDirectory(directory);
    }
    deleteDirectory(replaced());
    deleteDirectory(damaged());
  }

  /**
   * The names of this directory and its parent are synced at every start, because a process that
   * ended right after creating them may not have come so far.
   */
  void createDirectory() throws IOException {
    createIfNeeded();
    if (named) {
      return;
    }
    Path parent = directory.toAbsolutePath().getParent();
    for (int level = 0; level < 2 && parent != null; level++) {
      files.syncDirectory(parent);
      parent = parent.getParent();
    }
    named = true;
  }

  /** Creating a directory costs an fsync even if it exists. */
  private void createIfNeeded() throws IOException {
    if (!named || !files.exists(directory)) {
      files.createDirectories(directory);
    }
  }

  /** Engines and checkpoints are flat, so one level is enough. */
  void deleteDirectory(Path target) throws IOException {
    if (!files.exists(target)) {
      return;
    }
    for (String name : files.list(target)) {
      files.delete(target.resolve(name));
    }
    files.delete(target);
    files.syncDirectory(directory);
  }
}
