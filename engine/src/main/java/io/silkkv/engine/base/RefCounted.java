package io.silkkv.engine.base;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * An object that is freed when its last reference is released. Its creator holds the first one.
 * Thread-safe.
 */
public abstract class RefCounted {
  private final AtomicInteger references = new AtomicInteger(1);

  /** Takes a reference, unless the last one has been released. */
  public final boolean tryRetain() {
    for (int seen = references.get(); seen > 0; seen = references.get()) {
      if (references.compareAndSet(seen, seen + 1)) {
        return true;
      }
    }
    return false;
  }

  /** Takes a reference. The caller knows that another one is held meanwhile. */
  public final void retain() {
    if (!tryRetain()) {
      throw released();
    }
  }

  /** Gives a reference back. */
  public final void release() {
    int left = references.decrementAndGet();
    if (left < 0) {
      throw released();
    }
    if (left == 0) {
      free();
    }
  }

  /** Called once, by the thread that releases the last reference. */
  protected abstract void free();

  /** Throws {@link IllegalStateException} once the last reference has been released. */
  protected final void checkRetained() {
    if (references.get() <= 0) {
      throw released();
    }
  }

  private IllegalStateException released() {
    return new IllegalStateException(this + " is used after its last reference was released");
  }
}
