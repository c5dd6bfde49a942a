package io.silkkv.ops.chaos.history;

/**
 * One key that is added once and perhaps removed once, with the times of both. Times are
 * nanoseconds of the recorder's clock. Written by one worker at a time, read when they are done or
 * through a scan's record; fields are volatile because workers hand elements on.
 */
public final class Element {
  /** It did not happen yet, or never will. */
  public static final long NEVER = Long.MAX_VALUE;

  private final String key;
  private final int number;
  private volatile long addCalled = NEVER;
  private volatile long addDone = NEVER;
  private volatile long removeCalled = NEVER;
  private volatile long removeDone = NEVER;

  /**
   * @param number stands for the value
   */
  public Element(String key, int number) {
    this.key = key;
    this.number = number;
  }

  public String key() {
    return key;
  }

  public int number() {
    return number;
  }

  /** The element is about to be added. */
  public void addCalled(long now) {
    addCalled = now;
  }

  /** The cluster said that it was added. */
  public void addDone(long now) {
    addDone = now;
  }

  /** The cluster said that it was not added and never will be. */
  public void addRefused() {
    addCalled = NEVER;
  }

  /** The element is about to be removed. */
  public void removeCalled(long now) {
    removeCalled = now;
  }

  /** The cluster said that it was removed. */
  public void removeDone(long now) {
    removeDone = now;
  }

  /** The cluster said that it was not removed by this call and never will be. */
  public void removeRefused() {
    removeCalled = NEVER;
  }

  /** Whether a scan from one time to another must see it. */
  public boolean mustShow(long from, long to) {
    return addDone < from && removeCalled > to;
  }

  /** Whether a scan from one time to another may see it. */
  public boolean mayShow(long from, long to) {
    return addCalled <= to && removeDone >= from;
  }

  /** When it was added for certain; {@link #NEVER} when it was not. */
  public long addedAt() {
    return addDone;
  }

  /** When it was removed for certain; {@link #NEVER} when it was not. */
  public long removedAt() {
    return removeDone;
  }
}
