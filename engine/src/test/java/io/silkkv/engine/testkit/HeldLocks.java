package io.silkkv.engine.testkit;

import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.management.ThreadInfo;
import java.util.ArrayList;
import java.util.List;

/** Which locks of this project the calling thread holds, by what the virtual machine says. */
public final class HeldLocks {
  private HeldLocks() {}

  /** One line for each: monitors with the method that took them, and locks of other kinds. */
  public static List<String> ofThisThread() {
    long[] self = {Thread.currentThread().threadId()};
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(self, true, true)[0];
    List<String> held = new ArrayList<>();
    for (MonitorInfo monitor : info.getLockedMonitors()) {
      StackTraceElement taker = monitor.getLockedStackFrame();
      if (taker.getClassName().startsWith("io.silkkv.")) {
        held.add("a monitor by " + taker);
      }
    }
    for (LockInfo lock : info.getLockedSynchronizers()) {
      // A thread pool's worker is one while it works.
      if (!lock.getClassName().endsWith("ThreadPoolExecutor$Worker")) {
        held.add(lock.toString());
      }
    }
    return held;
  }
}
