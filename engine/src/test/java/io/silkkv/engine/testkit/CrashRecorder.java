package io.silkkv.engine.testkit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.FileSystem;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

/**
 * Remembers, after every call to a disk in memory, what a crash at this moment would leave: once
 * with nothing that was not synced, and as often as wanted with a part of it drawn at random.
 * Thread-safe.
 */
public final class CrashRecorder {
  private final MemFileSystem disk;
  private final Seeded seeded;
  private final int draws;

  @GuardedBy("this")
  private final List<MemFileSystem> crashes = new ArrayList<>();

  /**
   * @param draws crashes per call that keep a part of what was not synced
   */
  public CrashRecorder(MemFileSystem disk, Seeded seeded, int draws) {
    this.disk = disk;
    this.seeded = seeded;
    this.draws = draws;
  }

  /** The disk, for the code that is tested. */
  public FileSystem files() {
    return (FileSystem)
        Proxy.newProxyInstance(
            FileSystem.class.getClassLoader(),
            new Class<?>[] {FileSystem.class},
            (proxy, method, arguments) -> {
              try {
                return method.invoke(disk, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              } finally {
                record();
              }
            });
  }

  private synchronized void record() {
    crashes.add(disk.crashCloneLosingAll());
    for (int i = 0; i < draws; i++) {
      crashes.add(disk.crashClone(seeded.random()));
    }
  }

  /** What crashes since the last call of this would have left. */
  public synchronized List<MemFileSystem> take() {
    List<MemFileSystem> taken = List.copyOf(crashes);
    crashes.clear();
    return taken;
  }
}
