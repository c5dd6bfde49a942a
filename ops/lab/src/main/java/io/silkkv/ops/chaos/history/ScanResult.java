package io.silkkv.ops.chaos.history;

import java.util.List;

/**
 * One scan as the client saw it.
 *
 * @param called nanoseconds of the recorder's clock before the first page was asked for
 * @param ended nanoseconds after the last entry was read
 * @param from first key, inclusive
 * @param to end key, exclusive
 * @param reverse from the end towards the start
 * @param found keys in the order in which they came
 */
public record ScanResult(
    long called, long ended, String from, String to, boolean reverse, List<String> found) {
  public ScanResult {
    found = List.copyOf(found);
  }
}
