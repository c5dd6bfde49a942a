package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.PointName;
import io.silkkv.ops.backup.catalog.RangeSequences;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.RestorePoint;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that is restored: a backup, or a restore point that builds on it.
 *
 * @param point null for the backup itself
 * @param withoutIngests whether to read a point although it lacks keys that were ingested
 */
public record RestoreSource(
    Backup backup, @Nullable RestorePoint point, Instant taken, boolean withoutIngests) {
  public RestoreSource(Backup backup, @Nullable RestorePoint point, Instant taken) {
    this(backup, point, taken, false);
  }

  public static RestoreSource of(Backup backup) {
    return new RestoreSource(backup, null, backup.taken());
  }

  public static RestoreSource of(BackupCatalog catalog, PointName point) {
    return new RestoreSource(
        catalog.read(point.base()), catalog.archive().read(point), point.taken());
  }

  public RestoreSource lackingIngests() {
    return new RestoreSource(backup, point, taken, true);
  }

  /**
   * The refusal of a point that lacks ingested keys.
   *
   * @param which of them, after the word "keys"
   */
  public OpsException lacks(String which) {
    return new OpsException(
        ExitCode.NOT_FOUND,
        "restore point "
            + taken
            + " lacks the keys "
            + which
            + "; give a --prefix outside them, add --without-ingests, or choose a time that 'silkkv backup list' calls restorable");
  }

  /** It was not taken before this, even if one clock was wrong. */
  Instant earliest() {
    return point == null || point.getEarliestMillis() == 0
        ? taken
        : Instant.ofEpochMilli(point.getEarliestMillis());
  }

  /** Users and roles; empty for none. */
  public ByteString access() {
    return point == null ? backup.access() : point.getAccess();
  }

  /** No key in it has a larger version. */
  public long sequence() {
    return point == null ? backup.sequence() : new RangeSequences(point).highest();
  }

  /** Where its shards began. */
  public List<ByteString> starts() {
    return point == null
        ? backup.shards().stream().map(Backup.Shard::start).toList()
        : point.getShardsList().stream().map(RestorePoint.Shard::getStart).toList();
  }

  int featureLevel() {
    return point == null ? backup.featureLevel() : point.getFeatureLevel();
  }

  @Override
  public String toString() {
    return (point == null ? "" : "restore point " + taken + ", on ")
        + "backup "
        + backup.id()
        + " of cluster "
        + backup.clusterId();
  }
}
