package io.silkkv.ops.backup.catalog;

import com.google.protobuf.ByteString;
import io.silkkv.v1.RestorePoint;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * How far a cluster had come at a restore point. Sequences alone would not order points, because
 * they fall when writes are taken back. But a follower notices that, and takes a new base, whose id
 * sorts after all that the earlier points have seen.
 *
 * @param cluster as the tokens of its watches name it
 * @param lastBackupId the last id that its destination had
 */
record PointPosition(
    PointName name,
    ByteString cluster,
    RangeSequences sequences,
    String lastBackupId,
    Set<String> processIds,
    Set<String> losses) {
  /**
   * @param backups stand in, by their dates, for what a point of release 0.4.0 has seen
   */
  static PointPosition of(PointName name, RestorePoint point, List<BackupCatalog.Summary> backups) {
    String lastBackupId =
        point.getLastBackupId().isEmpty()
            ? backups.stream()
                .filter(backup -> !backup.taken().isAfter(name.taken()))
                .map(BackupCatalog.Summary::id)
                .reduce(name.base(), BinaryOperator.maxBy(Comparator.naturalOrder()))
            : point.getLastBackupId();
    return new PointPosition(
        name,
        RangeSequences.cursor(point.getChanges().getFromToken()).getClusterId(),
        new RangeSequences(point),
        lastBackupId,
        Set.copyOf(point.getProcessIdsList()),
        Set.copyOf(point.getAcceptedLossesList()));
  }

  /** Whether it is known to be earlier, without a clock. */
  boolean precedes(PointPosition other) {
    if (name.run().equals(other.name.run())) {
      return name.number() < other.name.number();
    }
    boolean sameHistory =
        losses.equals(other.losses) && !Collections.disjoint(processIds, other.processIds);
    if (!sameHistory && (predatesBaseOf(other) || other.predatesBaseOf(this))) {
      return predatesBaseOf(other);
    }
    return other.sequences.exceeds(sequences);
  }

  private boolean predatesBaseOf(PointPosition other) {
    return lastBackupId.compareTo(other.name.base()) < 0;
  }

  /** Dates decide only between points with the same writes. */
  PointPosition orLater(PointPosition other) {
    return precedes(other) || (!other.precedes(this) && other.name.taken().isAfter(name.taken()))
        ? other
        : this;
  }
}
