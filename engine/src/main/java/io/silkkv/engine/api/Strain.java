package io.silkkv.engine.api;

/**
 * What compactions are due on a node.
 *
 * @param writing always false
 * @param fill always 0
 * @param dueBytes what compactions have to read and write until none is due
 * @param harmSeconds always 0
 * @param brakeRate always 0
 */
public record Strain(
    boolean writing, double fill, long dueBytes, double harmSeconds, long brakeRate) {
  /** Of an idle node, and of every policy but SILK. */
  public static final Strain NONE = new Strain(false, 0, 0, 0, 0);
}
