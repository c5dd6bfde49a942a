package io.silkkv.engine.version;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.EngineClosedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Group commit of manifest edits. One waiting thread becomes the writer: it takes all waiting
 * edits, writes them with one fsync and without a lock, and wakes their threads. Threads that
 * arrive meanwhile wait, and one of them writes next. Each job has one edit at a time, so the jobs
 * of an engine bound the queue. Thread-safe; its lock is a leaf and never held over anything that
 * waits.
 */
final class EditQueue {
  private final String name;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final List<PendingEdit> waiting = new ArrayList<>();

  @GuardedBy("lock")
  private boolean writing;

  @GuardedBy("lock")
  private boolean closed;

  /**
   * @param name of the engine, for messages
   */
  EditQueue(String name) {
    this.name = name;
  }

  /**
   * Brings an edit to disk: by this thread, with others that wait, or by another.
   *
   * @param write writes and installs edits in their order; notes the failure of each, and does not
   *     fail itself. Called by one thread at a time, with no lock held
   * @throws EngineClosedException when the queue is closed before the edit is written
   */
  void run(PendingEdit edit, Consumer<List<PendingEdit>> write) {
    List<PendingEdit> batch = waitForTurn(edit);
    if (!batch.isEmpty()) {
      try {
        write.accept(batch);
      } finally {
        end(batch);
      }
    }
    edit.throwFailure();
  }

  /** What this thread has to write, its own edit among it; empty when another has written that. */
  private List<PendingEdit> waitForTurn(PendingEdit edit) {
    lock.lock();
    try {
      waiting.add(edit);
      while (writing && !edit.isDone()) {
        changed.awaitUninterruptibly();
      }
      if (edit.isDone()) {
        return List.of();
      }
      if (closed) {
        waiting.remove(edit);
        throw new EngineClosedException(name);
      }
      writing = true;
      List<PendingEdit> batch = List.copyOf(waiting);
      waiting.clear();
      return batch;
    } finally {
      lock.unlock();
    }
  }

  private void end(List<PendingEdit> batch) {
    lock.lock();
    try {
      batch.forEach(PendingEdit::done);
      writing = false;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes no more edits, and waits for the writer at work.
   *
   * @return false when it was closed before
   */
  boolean close() {
    lock.lock();
    try {
      boolean first = !closed;
      closed = true;
      while (writing) {
        changed.awaitUninterruptibly();
      }
      return first;
    } finally {
      lock.unlock();
    }
  }
}
