package io.silkkv.ops.backup.follow;

import com.google.protobuf.UnsafeByteOperations;
import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchEvent;
import io.silkkv.client.WatchOptions;
import io.silkkv.client.WatchToken;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.BackupReports;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupWriter;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.backup.take.ClusterClock;
import io.silkkv.ops.backup.take.PointCutter;
import io.silkkv.ops.base.CommandRuntime;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.RecordBackupRequest;
import io.silkkv.v1.WatchChange;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A real cluster, as a follower sees it. */
public final class LiveCluster implements FollowedCluster {
  /** Longer than nodes keep history by default: a watch fails when that is lost, and not before. */
  private static final WatchOptions ALL_KEYS =
      WatchOptions.prefix("").patience(Duration.ofHours(1));

  private final AdminClient admin;
  private final KvClient client;
  private final CommandRuntime runtime;
  private final BackupRun bases;
  private final BackupReports reports;

  /**
   * @param client must be of the same cluster as {@code admin}
   */
  public LiveCluster(
      AdminClient admin,
      KvClient client,
      BackupRun.Options base,
      CommandRuntime runtime,
      Consumer<String> notes) {
    this.admin = admin;
    this.client = client;
    this.runtime = runtime;
    this.bases = new BackupRun(admin, base, runtime::nanoTime, runtime.clock(), notes::accept);
    this.reports = new BackupReports(admin, notes);
  }

  @Override
  public String incarnationId() {
    return admin.map().shards().incarnationId().toString();
  }

  @Override
  public Continuity continuity() throws InterruptedException {
    return Continuity.read(admin, admin.map().shards());
  }

  @Override
  public ClusterClock clock() throws InterruptedException {
    return ClusterClock.read(admin, admin.map().shards(), runtime.clock());
  }

  @Override
  public Feed watch(@Nullable String token) {
    try {
      return new Watch(
          client.watch(token == null ? ALL_KEYS : ALL_KEYS.after(WatchToken.parse(token))));
    } catch (KvException e) {
      throw explain(e);
    }
  }

  @Override
  public PointCutter.Made cut(Duration longestHold, InstantSource dates)
      throws InterruptedException {
    return new PointCutter(admin, longestHold, runtime::nanoTime, dates).cut();
  }

  @Override
  public BackupRun.Result backUp(BackupCatalog catalog, BiConsumer<BackupWriter, Backup> commit)
      throws InterruptedException {
    return bases.into(catalog, commit);
  }

  @Override
  public void report(RecordBackupRequest dates) {
    reports.report(dates);
  }

  private static RuntimeException explain(KvException failure) {
    if (failure instanceof KvException.HistoryLost) {
      return new GapException(
          "the cluster no longer has the changes that follow the archived ones (see watch.history-millis and watch.history-bytes), or a loss was accepted");
    }
    return failure instanceof KvException.AccessDenied
            || failure instanceof KvException.InvalidRequest
        ? failure
        : new OpsException(ExitCode.UNAVAILABLE, String.valueOf(failure.getMessage()), failure);
  }

  private record Watch(KvWatch watch) implements Feed {
    @Override
    public List<WatchChange> poll(Duration limit) {
      try {
        return watch.poll(limit).map(WatchEvent::changes).orElse(List.of()).stream()
            .map(LiveCluster::encode)
            .toList();
      } catch (KvException e) {
        throw explain(e);
      }
    }

    @Override
    public String token() {
      return watch.token().toString();
    }

    @Override
    public void close() {
      watch.close();
    }
  }

  private static WatchChange encode(KvChange change) {
    WatchChange.Builder stored =
        WatchChange.newBuilder()
            .setKey(UnsafeByteOperations.unsafeWrap(change.key()))
            .setVersion(change.version());
    if (change instanceof KvChange.Put put) {
      stored
          .setKind(WatchChange.Kind.PUT)
          .setValue(UnsafeByteOperations.unsafeWrap(put.entry().value()))
          .setMillisLeft(put.entry().timeLeft().orElse(Duration.ZERO).toMillis());
    } else if (change instanceof KvChange.Range range) {
      stored
          .setKind(
              range instanceof KvChange.Ingest
                  ? WatchChange.Kind.INGEST
                  : WatchChange.Kind.DELETE_RANGE)
          .setEnd(UnsafeByteOperations.unsafeWrap(range.end()));
    } else {
      stored.setKind(WatchChange.Kind.DELETE);
    }
    return stored.build();
  }
}
