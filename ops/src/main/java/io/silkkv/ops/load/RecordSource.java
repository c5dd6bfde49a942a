package io.silkkv.ops.load;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The records of one format, one at a time. */
interface RecordSource {
  /**
   * The next record; null at the end.
   *
   * @throws UnreadableLineException for a record that cannot be used; the next one can be read
   * @throws IOException when nothing more can be read; the message names cause and remedy
   */
  @Nullable KeyValue next() throws IOException, UnreadableLineException;

  /** The line on which the last record began, from 1. */
  long line();
}
