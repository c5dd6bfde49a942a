package io.silkkv.engine.api;

/**
 * What compactions are due on a node, and what they would cost its clients.
 *
 * @param writing whether the node gets writes now
 * @param fill level 0 or debt of the fullest engine, as a part of what may be deferred; from 1 on
 *     nothing is
 * @param dueBytes what compactions have to read and write until none is due
 * @param harmSeconds for how long they would hold up log fsyncs and client reads, going by what
 *     background I/O did to those lately
 * @param brakeRate limit of background I/O in bytes per second, because it held those up; 0: none
 */
public record Strain(
    boolean writing, double fill, long dueBytes, double harmSeconds, long brakeRate) {
  /** Of an idle node, and of every policy but SILK. */
  public static final Strain NONE = new Strain(false, 0, 0, 0, 0);
}
