package io.silkkv.node.serve.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.silkkv.node.cluster.map.MetaFollower;
import io.silkkv.node.cluster.map.MetaStore;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.BackupDates;
import io.silkkv.v1.BackupDatesOrBuilder;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RecordBackupRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The dates of the cluster's last backup and restore point, and this node's copy of them.
 * Thread-safe; nothing blocks.
 *
 * <p>They have a key of their own in the meta shard: they change every minute, and a change of the
 * shard map would reach every client.
 *
 * <pre>
 * "backup/dates" = silkkv.v1.BackupDates
 * </pre>
 */
public final class LastBackups implements MeterBinder {
  private static final ByteString KEY = ByteString.copyFromUtf8("backup/dates");

  /** How often the copy is read again. */
  private static final Duration PERIOD = Duration.ofSeconds(10);

  /** How long a caller waits after another has changed the dates at the same moment. */
  private static final int RETRY_MILLIS = 50;

  private final MetaStore meta;
  private final InstantSource clock;
  private final MetaFollower follower;

  /** Null until the first read. Written by one read at a time. */
  private volatile @Nullable BackupDates copy;

  public LastBackups(MetaStore meta, ControlLoop loop) {
    this.meta = meta;
    this.clock = loop.platform().wallClock();
    this.follower = new MetaFollower(PERIOD, () -> copy != null, this::read, loop);
  }

  /** Keeps the copy current from now on. */
  public void start() {
    follower.start("backup dates");
  }

  private CompletableFuture<Void> read() {
    return meta.read(KEY).thenAccept(stored -> copy = parse(stored));
  }

  private BackupDates dates() {
    return Objects.requireNonNullElse(copy, BackupDates.getDefaultInstance());
  }

  /** Adds the dates to a status, with the clock that gives their age. */
  public void addTo(NodeStatus.Builder status) {
    status.setBackups(dates()).setUnixMillis(clock.millis());
  }

  /**
   * Stores new dates, and fails like {@link MetaStore#compareAndSet}. An earlier date replaces a
   * later one too, so that one wrong clock cannot hide that backups have stopped.
   */
  public CompletableFuture<Void> record(RecordBackupRequest request) {
    if (request.getBackupUnixMillis() < 0
        || request.getPointUnixMillis() < 0
        || request.getBaseDueUnixMillis() < 0) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException("a date must not be negative"));
    }
    return meta.read(KEY)
        .thenCompose(stored -> meta.replace(KEY, stored, changed(parse(stored), request)))
        .thenCompose(written -> {
          if (!written) {
            throw KvErrors.toStatus(
                KvErrors.retryLater(
                    Reason.UNAVAILABLE, RETRY_MILLIS, "another backup was recorded meanwhile"));
          }
          // So that a status right after a backup shows it.
          return follower.refresh().exceptionally(unread -> null);
        });
  }

  private BackupDates changed(BackupDates before, RecordBackupRequest request) {
    BackupDates.Builder next = before.toBuilder().setVersion(before.getVersion() + 1);
    if (request.hasBackupUnixMillis()) {
      next.setBackupUnixMillis(request.getBackupUnixMillis());
    }
    if (request.hasPointUnixMillis()) {
      next.setPointUnixMillis(request.getPointUnixMillis())
          .clearPointsExpectedUnixMillis()
          .clearBaseDueUnixMillis();
    }
    if (request.hasBaseDueUnixMillis()) {
      next.setBaseDueUnixMillis(request.getBaseDueUnixMillis());
    }
    // A follower that starts again and again must not put the alert off.
    if (request.getExpectsPoints() && pointOrWait(next) == 0) {
      next.setPointsExpectedUnixMillis(clock.millis());
    }
    return next.build();
  }

  /** Since when there has been no restore point; 0 if none is expected. */
  private static long pointOrWait(BackupDatesOrBuilder dates) {
    return dates.getPointUnixMillis() == 0
        ? dates.getPointsExpectedUnixMillis()
        : dates.getPointUnixMillis();
  }

  private static BackupDates parse(Optional<ByteString> stored) {
    try {
      return BackupDates.parseFrom(stored.orElse(ByteString.EMPTY));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the backup dates in the meta shard cannot be read", e);
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    gauge(registry, "backup", BackupDates::getBackupUnixMillis);
    gauge(registry, "point", LastBackups::pointOrWait);
    Gauge.builder(
            "silkkv.backup.base.due.timestamp", () -> (double) dates().getBaseDueUnixMillis() / 1e3)
        .baseUnit("seconds")
        .description("When the next base backup of 'backup follow' is due; 0 for none")
        .register(registry);
  }

  private void gauge(MeterRegistry registry, String kind, ToLongFunction<BackupDates> millis) {
    Gauge.builder("silkkv.backup.last.timestamp", () -> (double) millis.applyAsLong(dates()) / 1e3)
        .baseUnit("seconds")
        .description(
            "When the cluster's last backup or restore point was taken, or its first point was expected; 0 for none")
        .tag("kind", kind)
        .register(registry);
  }
}
