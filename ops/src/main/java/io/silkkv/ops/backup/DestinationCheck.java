package io.silkkv.ops.backup;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.base.CommandRuntime;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BackupGrpc;
import io.silkkv.v1.GetMarkersRequest;
import io.silkkv.v1.PlacedMarker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Asks the cluster whether a destination is the one that its backups have used at that place,
 * before a command writes there. From then on, the {@link BackupCatalog} notices if it goes.
 *
 * @param place the path or URL, the same however it was typed
 */
record DestinationCheck(AdminClient admin, String place, Consumer<String> notes) {
  private static final Duration PAUSE = Duration.ofMillis(250);

  /**
   * @param acceptsNew whether the user knows that it is another one
   * @param timeout how long the meta shard may be without a leader
   */
  void require(BackupCatalog catalog, boolean acceptsNew, Duration timeout)
      throws InterruptedException {
    List<String> present = catalog.markers();
    List<String> known = known(catalog.runtime(), timeout);
    if (!Collections.disjoint(known, present)) {
      return;
    }
    if (!known.isEmpty() && !acceptsNew) {
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          catalog
              + " is not the destination that has this cluster's backups: it was unmounted, emptied"
              + " or replaced. Bring that back, or add --new-destination to use this one");
    }
    catalog.establish();
    record(catalog);
  }

  /** Lets the cluster expect this destination at the place, if it has a marker. */
  void record(BackupCatalog catalog) {
    try {
      for (String marker : catalog.markers()) {
        var placed = PlacedMarker.newBuilder().setPlace(hash()).setMarker(marker).build();
        var _ = call(backups -> backups.addMarker(placed));
      }
    } catch (OpsException e) {
      // A cluster that takes no writes needs its backup all the more.
      notes.accept("the cluster has not recorded " + catalog + ": " + e.getMessage());
    }
  }

  private ByteString hash() {
    return ByteString.copyFrom(
        Hashing.sha256().hashString(place, StandardCharsets.UTF_8).asBytes());
  }

  private List<String> known(CommandRuntime runtime, Duration timeout) throws InterruptedException {
    // An endpoint that does not answer may be wrong, so that is not waited for.
    var _ = admin.map();
    var request = GetMarkersRequest.newBuilder().setPlace(hash()).build();
    long began = runtime.nanoTime();
    while (true) {
      try {
        return call(backups -> List.copyOf(backups.getMarkers(request).getMarkersList()));
      } catch (OpsException e) {
        if (e.exitCode() != ExitCode.UNAVAILABLE
            || runtime.nanoTime() - began >= timeout.toNanos()) {
          throw e;
        }
      }
      runtime.pause(PAUSE);
    }
  }

  private <R> R call(Function<BackupGrpc.BackupBlockingStub, R> call) {
    return admin.atLeader(
        ShardMap.META_SHARD_ID, leader -> call.apply(BackupGrpc.newBlockingStub(leader)));
  }
}
