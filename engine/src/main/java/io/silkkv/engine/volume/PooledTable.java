package io.silkkv.engine.volume;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A table and its copies. It lives as long as a reference names it or somebody has it open, like a
 * file with hard links. Thread-safe; the monitor is a leaf and not held during I/O.
 */
final class PooledTable {
  private final UUID id;
  private final Consumer<PooledTable> ended;

  /** Oldest first. Replaced under the monitor. */
  private volatile List<PoolFile> copies = List.of();

  /** Written by the table's writer, before it is complete. */
  private volatile long bytes;

  private volatile boolean movable;

  @GuardedBy("this")
  private int names;

  @GuardedBy("this")
  private int users;

  @GuardedBy("this")
  private boolean gone;

  /**
   * @param ended told when it is gone
   */
  PooledTable(UUID id, Consumer<PooledTable> ended) {
    this.id = id;
    this.ended = ended;
  }

  UUID id() {
    return id;
  }

  long bytes() {
    return bytes;
  }

  /** It has so many bytes now. */
  void grewTo(long size) {
    long more = size - bytes;
    bytes = size;
    copies.forEach(copy -> copy.volume().count(0, more));
  }

  /** Whether it is complete, and no copying has found it unreadable. */
  boolean isMovable() {
    return movable;
  }

  void setMovable(boolean value) {
    movable = value;
  }

  List<PoolFile> copies() {
    return copies;
  }

  boolean isOn(TableVolume volume) {
    return copies.stream().anyMatch(copy -> copy.volume().equals(volume));
  }

  /** Whether no volume that works has it. */
  boolean isLost() {
    return copies.stream().allMatch(copy -> copy.volume().isDead());
  }

  /** Reads of clients per second and byte. */
  double heat() {
    return copies.stream().mapToDouble(copy -> copy.reads().rate()).sum() / Math.max(1, bytes);
  }

  /** A volume has it now. The caller has it open, or is the only one who knows it. */
  synchronized void add(TableVolume volume) {
    copies = Stream.concat(copies.stream(), Stream.of(new PoolFile(volume, id))).toList();
    volume.count(1, bytes);
  }

  /** Deletes a copy, unless no other one can be read. */
  boolean drop(PoolFile copy) {
    synchronized (this) {
      List<PoolFile> rest = copies.stream().filter(other -> !other.equals(copy)).toList();
      if (rest.size() == copies.size() || rest.stream().allMatch(left -> left.volume().isDead())) {
        return false;
      }
      copies = rest;
    }
    copy.delete(bytes);
    return true;
  }

  synchronized boolean isNamed() {
    return names > 0;
  }

  /** One more reference names it; false when it is gone. */
  synchronized boolean name() {
    names++;
    return !gone;
  }

  /** One reference less names it. Returns what deletes it if that was all that kept it. */
  synchronized Runnable unname() {
    names--;
    return cleanUp();
  }

  /** Somebody opens it; false when it is gone. */
  synchronized boolean use() {
    users++;
    return !gone;
  }

  /** Somebody closes it. */
  void release() {
    Runnable work;
    synchronized (this) {
      users--;
      work = cleanUp();
    }
    work.run();
  }

  @GuardedBy("this")
  private Runnable cleanUp() {
    List<PoolFile> all = copies;
    if (users > 0 || gone) {
      return () -> {};
    }
    if (names > 0) {
      return () -> all.forEach(PoolFile::close);
    }
    gone = true;
    copies = List.of();
    return () -> {
      all.forEach(copy -> copy.discard(bytes));
      ended.accept(this);
    };
  }
}
