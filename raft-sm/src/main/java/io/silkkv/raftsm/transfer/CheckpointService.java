package io.silkkv.raftsm.transfer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.transport.ReplicationMeter;
import io.silkkv.router.Plural;
import io.silkkv.v1.CheckFileRequest;
import io.silkkv.v1.CheckFileResponse;
import io.silkkv.v1.CheckpointFile;
import io.silkkv.v1.FileChunk;
import io.silkkv.v1.FileDigest;
import io.silkkv.v1.GetProgressRequest;
import io.silkkv.v1.GetProgressResponse;
import io.silkkv.v1.GetRosterRequest;
import io.silkkv.v1.GetRosterResponse;
import io.silkkv.v1.GetTimeRequest;
import io.silkkv.v1.GetTimeResponse;
import io.silkkv.v1.OpenCheckpointRequest;
import io.silkkv.v1.OpenCheckpointResponse;
import io.silkkv.v1.ReadFileRequest;
import io.silkkv.v1.ReleaseCheckpointRequest;
import io.silkkv.v1.ReleaseCheckpointResponse;
import io.silkkv.v1.TransferGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives checkpoints of this node's shards to other nodes. A checkpoint is a directory of hard links
 * under {@code shards/<id>/checkpoints/}; it lives until it is released, nobody has read from it
 * for the idle limit, or the node restarts. Disk work runs on the reader threads. Thread-safe.
 */
public final class CheckpointService extends TransferGrpc.TransferImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointService.class);
  static final String CHECKPOINTS = "checkpoints";

  /** Time to take a checkpoint, and time to swap it in and ask for the log after it. */
  private static final Duration MOMENT = Duration.ofSeconds(60);

  /**
   * What the service works with.
   *
   * @param files the file system of the data directory
   * @param shardsDirectory parent of all shard directories
   * @param readers runs disk reads
   */
  public record Environment(
      FileSystem files,
      Path shardsDirectory,
      TransferOptions options,
      Executor readers,
      ReplicationMeter meter,
      Platform platform) {
    LongSupplier nanoTime() {
      return platform.nanoTime();
    }
  }

  private final Environment environment;
  private final FileSystem files;
  private final LongFunction<@Nullable CheckpointSource> shards;
  private final GroupSource shardSets;

  @GuardedBy("this")
  private final Map<String, Pin> pins = new HashMap<>();

  /**
   * When a checkpoint or shard set of a number was asked for or released last, by the nano clock.
   */
  @GuardedBy("this")
  private final Map<Long, Long> servedAt = new HashMap<>();

  /** Checkpoints that are being taken; they count as pins. */
  @GuardedBy("this")
  private int opening;

  /**
   * @param shards finds a shard of this node by its id; null for an unknown one
   */
  public CheckpointService(
      Environment environment,
      LongFunction<@Nullable CheckpointSource> shards,
      GroupSource shardSets) {
    this.shardSets = shardSets;
    this.environment = environment;
    this.files = environment.files();
    this.shards = shards;
  }

  /** Removes the checkpoints of an earlier process. Call before the service is reachable. */
  public void removeStale() throws IOException {
    if (!files.exists(environment.shardsDirectory())) {
      return;
    }
    for (String shard : files.list(environment.shardsDirectory())) {
      // Others, such as lost+found, are not ours and may be unreadable.
      if (shard.matches("\\d+")) {
        PinnedFiles.removeAllIn(files, checkpointsOf(shard));
      }
    }
  }

  private Path checkpointsOf(Object shard) {
    return environment.shardsDirectory().resolve(shard.toString()).resolve(CHECKPOINTS);
  }

  /** Ends pins that nobody used for the idle limit. Call every second or so. */
  public void tick() {
    long now = environment.nanoTime().getAsLong();
    long limit = environment.options().idleLimit().toNanos();
    List<Pin> idle = new ArrayList<>();
    synchronized (this) {
      pins.values().removeIf(pin -> pin.idleSince(now, limit) && idle.add(pin));
      servedAt.values().removeIf(last -> now - last >= MOMENT.toNanos());
    }
    for (Pin pin : idle) {
      LOG.info("checkpoint {} ends: nobody reads it", pin.id());
      pin.release();
    }
  }

  /**
   * Whether a checkpoint of the shard is pinned, or was asked for or released a moment ago: its
   * receiver will need the log after it.
   */
  public synchronized boolean serves(long shardId) {
    for (Pin pin : pins.values()) {
      if (pin.shardId() == shardId) {
        return true;
      }
    }
    Long last = servedAt.get(shardId);
    return last != null && environment.nanoTime().getAsLong() - last < MOMENT.toNanos();
  }

  /** The shard leaves this node: nobody can read its checkpoints any more. */
  public void forget(long shardId) throws IOException {
    List<Pin> gone = new ArrayList<>();
    synchronized (this) {
      pins.values().removeIf(pin -> pin.shardId() == shardId && gone.add(pin));
    }
    gone.forEach(Pin::release);
    Directories.delete(files, checkpointsOf(shardId));
  }

  /** How many checkpoints are pinned. */
  public synchronized int pinned() {
    return pins.size();
  }

  @Override
  public void getRoster(GetRosterRequest request, StreamObserver<GetRosterResponse> observer) {
    long group = request.getGroup();
    try {
      execute(() -> {
        byte[] shardSet = shardSets.offer(group, request.getMinIndex());
        if (shardSet == null) {
          observer.onError(
              status(
                  Status.FAILED_PRECONDITION,
                  "group "
                      + group
                      + " is not applied up to index "
                      + request.getMinIndex()
                      + " here"));
          return;
        }
        synchronized (this) {
          servedAt.put(group, environment.nanoTime().getAsLong());
        }
        observer.onNext(
            GetRosterResponse.newBuilder().setRoster(ByteString.copyFrom(shardSet)).build());
        observer.onCompleted();
      });
    } catch (RejectedExecutionException stopping) {
      observer.onError(status(Status.UNAVAILABLE, "this node is stopping"));
    }
  }

  @Override
  public void getProgress(
      GetProgressRequest request, StreamObserver<GetProgressResponse> observer) {
    ReplicaProgress progress = shardSets.progress(request.getGroup());
    observer.onNext(
        GetProgressResponse.newBuilder()
            .setWholeIndex(progress.intactIndex())
            .setNeedsCopy(progress.needsCopy())
            .setFollowedIndex(progress.followedIndex())
            .setPrepares(progress.prepared() != null)
            .addAllPrepared(Objects.requireNonNullElse(progress.prepared(), List.of()))
            .build());
    observer.onCompleted();
  }

  @Override
  public void getTime(GetTimeRequest request, StreamObserver<GetTimeResponse> observer) {
    long now = environment.platform().wallClock().millis();
    observer.onNext(GetTimeResponse.newBuilder().setWallMillis(now).build());
    observer.onCompleted();
  }

  @Override
  public void openCheckpoint(
      OpenCheckpointRequest request, StreamObserver<OpenCheckpointResponse> observer) {
    long shardId = request.getShardId();
    CheckpointSource source = shards.apply(shardId);
    if (source == null) {
      observer.onError(
          status(Status.NOT_FOUND, "shard " + shardId + " has no replica on this node"));
      return;
    }
    if (source.damaged().getAsBoolean() && !request.getAcceptDamaged()) {
      observer.onError(
          status(
              Status.FAILED_PRECONDITION,
              "the replica of shard " + shardId + " on this node is damaged itself"));
      return;
    }
    tick();
    synchronized (this) {
      if (pins.size() + opening >= environment.options().maxCheckpoints()) {
        observer.onError(
            status(
                Status.RESOURCE_EXHAUSTED,
                "this node gives out "
                    + pins.size()
                    + " checkpoints already; try again later or at another replica"));
        return;
      }
      opening++;
      servedAt.put(shardId, environment.nanoTime().getAsLong());
    }
    // From here on opened() or the failure branch gives the place back, whatever happens.
    CompletableFuture<OpenCheckpointResponse> _ =
        takeFor(request, source)
            .whenComplete((response, failure) -> {
              synchronized (this) {
                opening--;
              }
              if (failure == null) {
                boolean lost = source.lostRedundancy().getAsBoolean();
                observer.onNext(response.toBuilder().setLostRedundancy(lost).build());
                observer.onCompleted();
              } else {
                observer.onError(explain(shardId, failure));
              }
            });
  }

  private CompletableFuture<OpenCheckpointResponse> takeFor(
      OpenCheckpointRequest request, CheckpointSource source) {
    CompletableFuture<LogPosition> flushed = reach(source, request.getMinIndex());
    return request.getAcceptDamaged()
        ? flushed.handleAsync((position, failure) -> take(request, source, 0), this::execute)
        : flushed.thenApplyAsync(
            position -> take(request, source, request.getMinIndex()), this::execute);
  }

  private void execute(Runnable task) {
    environment.readers().execute(task);
  }

  private CompletableFuture<LogPosition> reach(CheckpointSource source, long minIndex) {
    try {
      LogPosition flushed = source.engine().flushed();
      return flushed.index() >= Math.max(0, minIndex)
          ? CompletableFuture.completedFuture(flushed)
          : source.flush().get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private OpenCheckpointResponse take(
      OpenCheckpointRequest request, CheckpointSource source, long minIndex) {
    long shardId = request.getShardId();
    UUID id = environment.platform().newId();
    PinnedFiles pinned;
    try {
      pinned =
          PinnedFiles.of(source.engine(), files, checkpointsOf(shardId).resolve(id.toString()));
    } catch (IOException e) {
      throw status(Status.INTERNAL, "cannot take a checkpoint of shard " + shardId + ": " + e);
    }

    long index = pinned.position().index();
    if (index < minIndex) {
      pinned.close();
      throw status(
          Status.FAILED_PRECONDITION,
          "shard " + shardId + " is flushed up to index " + index + " here, before " + minIndex);
    }
    Pin pin = new Pin(id, shardId, pinned, environment.nanoTime().getAsLong());
    synchronized (this) {
      pins.put(id.toString(), pin);
    }
    LOG.info(
        "checkpoint {} of shard {} at {}: {}",
        id,
        shardId,
        pinned.position(),
        Plural.of(pinned.sizes().size(), "file"));
    return response(pin);
  }

  private static OpenCheckpointResponse response(Pin pin) {
    OpenCheckpointResponse.Builder response =
        OpenCheckpointResponse.newBuilder()
            .setCheckpointId(pin.id().toString())
            .setTerm(pin.files().position().term())
            .setIndex(pin.files().position().index())
            .setSequence(pin.files().position().sequence());
    pin.files()
        .sizes()
        .forEach((name, size) ->
            response.addFiles(CheckpointFile.newBuilder().setName(name).setSize(size)));
    return response.build();
  }

  /** Null when the request is refused. */
  private @Nullable Pin use(ReadFileRequest request, StreamObserver<?> observer) {
    Pin pin;
    synchronized (this) {
      pin = pins.get(request.getCheckpointId());
    }
    if (pin == null) {
      observer.onError(unknown(request.getCheckpointId()));
      return null;
    }
    try {
      Path _ = pin.files().file(request.getName(), request.getOffset(), 0);
    } catch (IllegalArgumentException e) {
      observer.onError(
          status(Status.INVALID_ARGUMENT, "checkpoint " + pin.id() + ": " + e.getMessage()));
      return null;
    }
    pin.used(environment.nanoTime().getAsLong());
    return pin;
  }

  @Override
  public void digestFile(ReadFileRequest request, StreamObserver<FileDigest> observer) {
    Pin pin = use(request, observer);
    if (pin == null) {
      return;
    }
    try {
      execute(() -> {
        try {
          byte[] sha256 = SpareTables.digest(files, pin.files().file(request.getName(), 0, 0));
          pin.used(environment.nanoTime().getAsLong());
          observer.onNext(FileDigest.newBuilder().setSha256(ByteString.copyFrom(sha256)).build());
          observer.onCompleted();
        } catch (IOException e) {
          observer.onError(status(Status.INTERNAL, "cannot read " + request.getName() + ": " + e));
        }
      });
    } catch (RejectedExecutionException stopping) {
      observer.onError(status(Status.UNAVAILABLE, "this node is stopping"));
    }
  }

  @Override
  public void checkFile(CheckFileRequest request, StreamObserver<CheckFileResponse> observer) {
    CheckpointSource source = shards.apply(request.getShardId());
    try {
      execute(() -> {
        try {
          if (source != null) {
            source.check().run(request.getName());
          }
          observer.onNext(CheckFileResponse.getDefaultInstance());
          observer.onCompleted();
        } catch (IOException | EngineException e) {
          observer.onError(status(Status.INTERNAL, "cannot read " + request.getName() + ": " + e));
        }
      });
    } catch (RejectedExecutionException stopping) {
      observer.onError(status(Status.UNAVAILABLE, "this node is stopping"));
    }
  }

  @Override
  public void readFile(ReadFileRequest request, StreamObserver<FileChunk> observer) {
    Pin pin = use(request, observer);
    if (pin == null) {
      return;
    }
    try {
      ReadableFile file = files.openUncached(pin.files().file(request.getName(), 0, 0));
      ServerCallStreamObserver<FileChunk> receiver = (ServerCallStreamObserver<FileChunk>) observer;
      FileStream stream =
          new FileStream(pin, request.getName(), file, request.getOffset(), receiver, environment);
      receiver.setOnReadyHandler(stream::wake);
      receiver.setOnCancelHandler(stream::wake);
      pin.addReader(stream);
      stream.wake();
    } catch (IOException e) {
      observer.onError(status(Status.INTERNAL, "cannot open " + request.getName() + ": " + e));
    }
  }

  @Override
  public void releaseCheckpoint(
      ReleaseCheckpointRequest request, StreamObserver<ReleaseCheckpointResponse> observer) {
    Pin pin;
    synchronized (this) {
      pin = pins.remove(request.getCheckpointId());
      if (pin != null) {
        servedAt.put(pin.shardId(), environment.nanoTime().getAsLong());
      }
    }
    try {
      environment
          .readers()
          .execute(() -> {
            if (pin != null) {
              pin.release();
            }
            observer.onNext(ReleaseCheckpointResponse.getDefaultInstance());
            observer.onCompleted();
          });
    } catch (RejectedExecutionException stopping) {
      observer.onError(status(Status.UNAVAILABLE, "this node is stopping"));
    }
  }

  static StatusRuntimeException unknown(String checkpointId) {
    return status(
        Status.NOT_FOUND, "checkpoint '" + checkpointId + "' is not pinned here (any more)");
  }

  private static StatusRuntimeException status(Status status, String description) {
    return status.withDescription(description).asRuntimeException();
  }

  private static StatusRuntimeException explain(long shardId, Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof StatusRuntimeException status) {
      return status;
    }
    LOG.warn("cannot take a checkpoint of shard {}", shardId, cause);
    Status status =
        cause instanceof EngineException || cause instanceof RejectedExecutionException
            ? Status.UNAVAILABLE
            : Status.INTERNAL;
    return status(status, "cannot take a checkpoint of shard " + shardId + ": " + cause);
  }
}
