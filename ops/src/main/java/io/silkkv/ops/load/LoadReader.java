package io.silkkv.ops.load;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a load file line by line; a line ends with LF or with the file. Empty lines are passed
 * over. It holds one line at a time, and a line longer than {@link #LINE_BYTES_MAX} not even once,
 * so that a file that is no load file does no harm. Not thread-safe.
 */
public final class LoadReader implements Closeable {
  /** Longest line in bytes: the largest value (2 MiB), every byte escaped, and some. */
  static final int LINE_BYTES_MAX = 16 << 20;

  private final InputStream in;
  private final LoadFormat format;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream(1 << 12);
  private final byte[] buffer = new byte[1 << 16];

  /** What of the buffer is still to be read. */
  private int position;

  private int end;
  private long offset;
  private long number;

  /**
   * @param in stands at {@code offset}; closed with this reader
   * @param offset position of the next byte
   * @param number lines before it
   */
  public LoadReader(InputStream in, LoadFormat format, long offset, long number) {
    this.in = in;
    this.format = format;
    this.offset = offset;
    this.number = number;
  }

  /** Reads from the beginning. */
  public LoadReader(InputStream in, LoadFormat format) {
    this(in, format, 0, 0);
  }

  /** The next line that is not empty; null at the end. */
  public @Nullable LoadLine next() throws IOException {
    while (true) {
      long start = offset;
      readLine();
      if (offset == start) {
        return null;
      }
      number++;
      if (line.size() > LINE_BYTES_MAX) {
        return new LoadLine.Unreadable(number, offset, "longer than " + LINE_BYTES_MAX + " bytes");
      }
      if (line.size() > 0) {
        return parse(line.toByteArray());
      }
    }
  }

  /** Goes to the next line. Of one that is too long, one byte more is kept than is allowed. */
  private void readLine() throws IOException {
    line.reset();
    boolean ended = false;
    while (!ended && (position < end || fill())) {
      int from = position;
      while (position < end && buffer[position] != '\n') {
        position++;
      }
      line.write(buffer, from, Math.min(position - from, LINE_BYTES_MAX + 1 - line.size()));
      ended = position < end;
      position += ended ? 1 : 0;
      offset += position - from;
    }
  }

  private boolean fill() throws IOException {
    position = 0;
    end = Math.max(0, in.read(buffer));
    return end > 0;
  }

  private LoadLine parse(byte[] bytes) {
    try {
      KeyValue parsed = format.parse(bytes);
      return new LoadLine.Entry(number, offset, parsed.key(), parsed.value());
    } catch (UnreadableLineException e) {
      return new LoadLine.Unreadable(number, offset, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
