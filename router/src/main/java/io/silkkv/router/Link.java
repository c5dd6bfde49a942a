package io.silkkv.router;

import io.grpc.Metadata;
import io.silkkv.v1.StreamCall;

/**
 * Which of two connections to a node a call takes. What was written to a connection leaves in that
 * order, so a small answer would wait behind all bytes of pages and values that are on their way,
 * some megabytes.
 */
public enum Link {
  /** Calls that are short, and mostly have short answers. */
  SHORT,
  /** Pages of scans, and calls of {@link Limits#ALONE_BYTES} or more. */
  BULK;

  /** The header of a stream whose client wants {@code StreamResponse.receiving_millis}. */
  public static final Metadata.Key<String> TELL_RECEIVING =
      Metadata.Key.of("silkkv-tell-receiving", Metadata.ASCII_STRING_MARSHALLER);

  /** What a call belongs to. */
  public static Link of(StreamCall call) {
    return call.hasScan() || call.getSerializedSize() >= Limits.ALONE_BYTES ? BULK : SHORT;
  }
}
