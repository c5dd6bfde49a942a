package io.silkkv.router;

import io.grpc.Metadata;
import io.silkkv.v1.StreamCall;

/**
 * Selects one of a client's two connections to a node. They avoid head-of-line blocking: on one
 * connection, a small reply would wait behind megabytes of pages and values.
 */
public enum TrafficClass {
  /** Calls that are short, and mostly have short answers. */
  SHORT,
  /** Pages of scans, and calls of {@link Limits#ALONE_BYTES} or more. */
  BULK;

  /** The header of a stream whose client wants {@code StreamResponse.receiving_millis}. */
  public static final Metadata.Key<String> TELL_RECEIVING =
      Metadata.Key.of("silkkv-tell-receiving", Metadata.ASCII_STRING_MARSHALLER);

  /** The traffic class of a call. */
  public static TrafficClass of(StreamCall call) {
    return call.hasScan() || call.getSerializedSize() >= Limits.ALONE_BYTES ? BULK : SHORT;
  }
}
