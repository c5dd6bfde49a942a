package io.silkkv.node.serve.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.node.cluster.map.MetaStore;
import io.silkkv.v1.PlacedMarker;
import io.silkkv.v1.PlacedMarkers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The destinations that the cluster was backed up to. A command that has just started cannot tell
 * the mount point of an absent share from a new directory, so the cluster remembers for it.
 * Thread-safe; nothing blocks.
 *
 * <pre>
 * "backup/markers" = silkkv.v1.PlacedMarkers
 * </pre>
 */
record DestinationMarkers(MetaStore meta) {
  /** Beyond so many, as with a directory for each day, the oldest are forgotten. */
  private static final int MAX_MARKERS = 256;

  private static final int MAX_MARKER_BYTES = 128;
  private static final ByteString KEY = ByteString.copyFromUtf8("backup/markers");

  CompletableFuture<List<String>> at(ByteString place) {
    return meta.read(KEY)
        .thenApply(stored ->
            parse(stored).stream()
                .filter(each -> each.getPlace().equals(place))
                .map(PlacedMarker::getMarker)
                .toList());
  }

  /** Fails like {@link MetaStore#compareAndSet}. */
  CompletableFuture<Void> add(PlacedMarker marker) {
    if (marker.getSerializedSize() > MAX_MARKER_BYTES) {
      throw new IllegalArgumentException("the marker exceeds " + MAX_MARKER_BYTES + " bytes");
    }
    return meta.read(KEY)
        .thenCompose(stored -> append(stored, marker))
        .thenCompose(written -> written ? CompletableFuture.completedFuture(null) : add(marker));
  }

  private CompletableFuture<Boolean> append(Optional<ByteString> stored, PlacedMarker marker) {
    List<PlacedMarker> others = parse(stored).stream().filter(it -> !it.equals(marker)).toList();
    PlacedMarkers next =
        PlacedMarkers.newBuilder()
            .addAllMarkers(
                others.subList(Math.max(0, others.size() + 1 - MAX_MARKERS), others.size()))
            .addMarkers(marker)
            .build();
    return meta.replace(KEY, stored, next);
  }

  private static List<PlacedMarker> parse(Optional<ByteString> stored) {
    try {
      return PlacedMarkers.parseFrom(stored.orElse(ByteString.EMPTY)).getMarkersList();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the backup markers in the meta shard cannot be read", e);
    }
  }
}
