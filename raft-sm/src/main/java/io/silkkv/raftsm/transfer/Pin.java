package io.silkkv.raftsm.transfer;

import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** A checkpoint that is kept while somebody may read it. Thread-safe. */
final class Pin {
  private final UUID id;
  private final long shardId;
  private final PinnedFiles files;
  private final Set<FileStream> streams = ConcurrentHashMap.newKeySet();
  private volatile long usedAt;
  private volatile boolean released;

  Pin(UUID id, long shardId, PinnedFiles files, long now) {
    this.id = id;
    this.shardId = shardId;
    this.files = files;
    this.usedAt = now;
  }

  UUID id() {
    return id;
  }

  long shardId() {
    return shardId;
  }

  PinnedFiles files() {
    return files;
  }

  void used(long now) {
    usedAt = now;
  }

  boolean idleSince(long now, long limitNanos) {
    return now - usedAt >= limitNanos;
  }

  boolean released() {
    return released;
  }

  /** A stream to be woken when the pin ends. */
  void addReader(FileStream stream) {
    streams.add(stream);
  }

  void removeReader(FileStream stream) {
    streams.remove(stream);
  }

  void release() {
    released = true;
    streams.forEach(FileStream::wake);
    files.close();
  }
}
