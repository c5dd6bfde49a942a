package io.silkkv.raftsm.transfer;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.transfer.FetchPlan.Item;
import io.silkkv.raftsm.transport.ReplicationMeter;
import io.silkkv.router.pace.Backoff;
import io.silkkv.router.pace.RateLimit;
import io.silkkv.v1.CheckFileRequest;
import io.silkkv.v1.FileChunk;
import io.silkkv.v1.OpenCheckpointRequest;
import io.silkkv.v1.OpenCheckpointResponse;
import io.silkkv.v1.ReadFileRequest;
import io.silkkv.v1.ReleaseCheckpointRequest;
import io.silkkv.v1.TransferGrpc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One fetch of a checkpoint; blocks its thread. Local disk errors end it and leave nothing behind;
 * remote ones are retried.
 */
final class Fetch {
  private static final Logger LOG = LoggerFactory.getLogger(Fetch.class);

  /** The other node may have to flush first. */
  private static final long OPEN_SECONDS = 60;

  private static final long RELEASE_SECONDS = 5;
  private static final Duration SPACE_PAUSE = Duration.ofMillis(250);

  /** The other node does not pin this checkpoint any more. */
  private static final class CheckpointGone extends Exception {
    private static final long serialVersionUID = 1L;

    CheckpointGone(Throwable cause) {
      super(cause);
    }
  }

  /** An attempt failed for a reason that may pass. */
  private static final class AttemptFailed extends Exception {
    private static final long serialVersionUID = 1L;

    private final String what;

    AttemptFailed(String what, @Nullable Throwable cause) {
      super(what, cause);
      this.what = what;
    }
  }

  private final FileSystem files;
  private final Channel channel;
  private final TransferOptions options;
  private final boolean urgent;
  private final ReplicationMeter meter;

  private final LongSupplier space;
  private final Platform platform;
  private RateLimit pacer;

  /**
   * What all fetches of a node share.
   *
   * @param space bytes of the disk that checkpoints may fill now
   */
  record Tools(ReplicationMeter meter, LongSupplier space, Platform platform) {}

  Fetch(FileSystem files, Channel channel, TransferOptions options, boolean urgent, Tools tools) {
    this.files = files;
    this.channel = channel;
    this.options = options;
    this.urgent = urgent;
    this.meter = tools.meter();

    this.space = tools.space();
    this.platform = tools.platform();
    this.pacer = pacer(urgent);
  }

  private RateLimit pacer(boolean fast) {
    return new RateLimit(fast ? options.urgentRate() : options.rate(), platform.nanoTime());
  }

  LogPosition run(long shardId, String peerId, long minIndex, Path directory)
      throws IOException, InterruptedException {
    try {
      return fetch(shardId, peerId, minIndex, directory);
    } catch (IOException | NoSpaceException e) {
      try {
        Directories.delete(files, directory);
      } catch (IOException left) {
        e.addSuppressed(left);
      }
      throw e;
    }
  }

  private LogPosition fetch(long shardId, String peerId, long minIndex, Path directory)
      throws IOException, InterruptedException {
    files.createDirectories(directory);
    FetchPlan plan = null;
    Set<String> done = new HashSet<>();
    FetchJournal.Left left = FetchJournal.read(files, directory);
    if (left != null
        && left.plan().peerId().equals(peerId)
        && left.plan().position().index() >= minIndex) {
      plan = left.plan();
    }
    if (left != null) {
      done = left.done();
    }
    for (int gone = 0; ; gone++) {
      if (plan == null) {
        plan = open(shardId, peerId, minIndex);
        FetchJournal.forget(files, directory);
        SpareTables.keep(files, directory, done);
        done = new HashSet<>();
      }
      try {
        takeSpares(directory, plan, done);
        keepOnly(directory, plan, done);
        requireSpace(plan, done);
        receiveAll(shardId, plan, done, directory);
        release(plan);
        return plan.position();
      } catch (CheckpointGone e) {
        LOG.info("checkpoint {} of {} is gone: starting again", plan.checkpointId(), peerId);
        if (gone >= options.maxAttempts()) {
          throw new TransferException(
              peerId + " dropped its checkpoint of shard " + shardId + " again and again", e);
        }
        plan = null;
      } catch (IOException | NoSpaceException e) {
        release(plan);
        throw e;
      }
    }
  }

  /**
   * Pins a checkpoint that may be damaged. Asks only once, because the caller's shard is paused.
   */
  RemoteCheckpoint borrow(long shardId, String peerId, long minIndex) {
    FetchPlan plan =
        FetchPlan.of(
            peerId,
            TransferGrpc.newBlockingStub(channel)
                .withDeadlineAfter(options.stallLimit().toNanos(), TimeUnit.NANOSECONDS)
                .openCheckpoint(request(shardId, minIndex).setAcceptDamaged(true).build()));
    return new RemoteCheckpoint() {
      @Override
      public LogPosition position() {
        return plan.position();
      }

      @Override
      public List<String> names() {
        return plan.files().stream().map(Item::name).toList();
      }

      @Override
      public void fetch(String name, Path directory) throws IOException, InterruptedException {
        try {
          for (Item item : plan.files()) {
            if (item.name().equals(name) && !files.exists(directory.resolve(name))) {
              receive(plan, item, directory);
            }
          }
        } catch (CheckpointGone e) {
          throw new TransferException(peerId + " dropped its checkpoint of shard " + shardId, e);
        }
      }

      @Override
      public void close() {
        release(plan);
      }
    };
  }

  void suspect(long shardId, String name) {
    var _ =
        TransferGrpc.newFutureStub(channel)
            .withDeadlineAfter(options.stallLimit().toNanos(), TimeUnit.NANOSECONDS)
            .checkFile(CheckFileRequest.newBuilder().setShardId(shardId).setName(name).build());
  }

  private void takeSpares(Path directory, FetchPlan plan, Set<String> done)
      throws IOException, CheckpointGone {
    SpareTables spares = new SpareTables(files, directory);
    for (Item item : plan.files()) {
      if (done.contains(item.name()) || !spares.mayHave(item)) {
        continue;
      }
      byte[] sha256 = digest(plan, item);
      if (sha256 == null) {
        return;
      }
      Path spare = spares.find(item, sha256);
      if (spare != null) {
        Path file = directory.resolve(item.name());
        if (files.exists(file)) {
          files.delete(file);
        }
        files.link(spare, file);
        done.add(item.name());
      }
    }
  }

  /** Null when the peer does not tell. */
  private byte @Nullable [] digest(FetchPlan plan, Item item) throws CheckpointGone {
    try {
      return TransferGrpc.newBlockingStub(channel)
          .withDeadlineAfter(OPEN_SECONDS, TimeUnit.SECONDS)
          .digestFile(
              ReadFileRequest.newBuilder()
                  .setCheckpointId(plan.checkpointId())
                  .setName(item.name())
                  .build())
          .getSha256()
          .toByteArray();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
        throw new CheckpointGone(e);
      }
      LOG.info("{} gives no digest of {}: {}", plan.peerId(), item.name(), e.getStatus());
      return null;
    }
  }

  /** As a rule the old engine stays until the new one is complete, so both must fit. */
  private void requireSpace(FetchPlan plan, Set<String> done) throws InterruptedException {
    long needed = 0;
    for (Item item : plan.files()) {
      needed += done.contains(item.name()) ? 0 : item.size();
    }
    if (needed > space.getAsLong()) {
      // The free space is as of the last poll of the disk, and files were deleted just now.
      platform.sleep(SPACE_PAUSE);
    }
    if (needed > space.getAsLong()) {
      throw new NoSpaceException(
          needed - space.getAsLong(),
          "the checkpoint of "
              + plan.peerId()
              + " needs "
              + needed
              + " bytes and this node's disk has space for "
              + Math.max(0, space.getAsLong())
              + "; free space on that disk");
    }
  }

  private static OpenCheckpointRequest.Builder request(long shardId, long minIndex) {
    return OpenCheckpointRequest.newBuilder().setShardId(shardId).setMinIndex(minIndex);
  }

  private FetchPlan open(long shardId, String peerId, long minIndex) throws InterruptedException {
    OpenCheckpointRequest request = request(shardId, minIndex).build();
    for (int failures = 1; ; failures++) {
      try {
        OpenCheckpointResponse response =
            TransferGrpc.newBlockingStub(channel)
                .withDeadlineAfter(OPEN_SECONDS, TimeUnit.SECONDS)
                .openCheckpoint(request);
        pacer = pacer(urgent || response.getLostRedundancy());
        FetchPlan plan = FetchPlan.of(peerId, response);
        if (plan.position().index() < minIndex) {
          throw new TransferException(
              peerId + " offers index " + plan.position().index() + " before " + minIndex, null);
        }
        return plan;
      } catch (StatusRuntimeException e) {
        if (failures >= options.maxAttempts()) {
          throw new TransferException(
              peerId + " gives no checkpoint of shard " + shardId + ": " + e.getStatus(), e);
        }
        LOG.info("{} gives no checkpoint of shard {} now: {}", peerId, shardId, e.getStatus());
        pause(failures);
      }
    }
  }

  /** Removes what does not belong to the plan or is not complete; the journal stays. */
  private void keepOnly(Path directory, FetchPlan plan, Set<String> done) throws IOException {
    Set<String> keep = new HashSet<>();
    for (Item item : plan.files()) {
      Path file = directory.resolve(item.name());
      if (done.contains(item.name()) && files.exists(file) && files.size(file) == item.size()) {
        keep.add(item.name());
      }
    }
    done.retainAll(keep);
    for (String name : files.list(directory)) {
      if (!keep.contains(name) && !name.equals(FetchJournal.NAME)) {
        files.delete(directory.resolve(name));
      }
    }
  }

  private void receiveAll(long shardId, FetchPlan plan, Set<String> done, Path directory)
      throws IOException, InterruptedException, CheckpointGone {
    try (FetchJournal journal = FetchJournal.begin(files, directory, plan, done)) {
      for (Item item : plan.files()) {
        if (!done.contains(item.name())) {
          try {
            receive(plan, item, directory);
          } catch (TransferException e) {
            // The sender may be unable to read it.
            suspect(shardId, item.name());
            throw e;
          }
          journal.done(item.name());
          done.add(item.name());
        }
      }
      files.syncDirectory(directory);
      journal.remove();
    }
  }

  private void receive(FetchPlan plan, Item item, Path directory)
      throws IOException, InterruptedException, CheckpointGone {
    Path path = directory.resolve(item.name());
    try (WritableFile out = files.createUncached(path, IoClass.TRANSFER)) {
      int failures = 0;
      while (out.size() < item.size()) {
        long before = out.size();
        try {
          stream(plan, item, out);
        } catch (AttemptFailed e) {
          failures = out.size() > before ? 1 : failures + 1;
          if (failures >= options.maxAttempts()) {
            throw new TransferException(e.what, e);
          }
          LOG.info("{}; going on from there", e.what);
          pause(failures);
        }
      }
      out.sync();
    } catch (CheckpointGone | TransferException | InterruptedException | IOException e) {
      files.delete(path);
      throw e;
    }
    files.syncDirectory(directory);
  }

  private void stream(FetchPlan plan, Item item, WritableFile out)
      throws IOException, InterruptedException, CheckpointGone, AttemptFailed {
    BlockingClientCall<?, FileChunk> call =
        TransferGrpc.newBlockingV2Stub(channel)
            .readFile(
                ReadFileRequest.newBuilder()
                    .setCheckpointId(plan.checkpointId())
                    .setName(item.name())
                    .setOffset(out.size())
                    .build());
    try {
      while (out.size() < item.size()) {
        FileChunk chunk = call.read(options.stallLimit().toNanos(), TimeUnit.NANOSECONDS);
        if (chunk == null) {
          throw failed(plan, item, out, "ended early", null);
        }
        if (space.getAsLong() < chunk.getData().size()) {
          throw new NoSpaceException(
              item.size() - out.size(),
              "this node's disk filled up while "
                  + item.name()
                  + " came from "
                  + plan.peerId()
                  + "; free space on that disk");
        }
        out.write(checked(chunk, plan, item, out));
        meter.checkpointReceived(chunk.getData().size());
        platform.sleep(Duration.ofNanos(pacer.waitAfter(chunk.getData().size())));
      }
    } catch (TimeoutException e) {
      throw failed(plan, item, out, "stalled for " + options.stallLimit().toMillis() + " ms", e);
    } catch (StatusException e) {
      if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
        throw new CheckpointGone(e);
      }
      throw failed(plan, item, out, "broke: " + e.getStatus(), e);
    } finally {
      call.cancel("the receiver has what it wants or gives up", null);
    }
  }

  private static ByteBuffer checked(FileChunk chunk, FetchPlan plan, Item item, WritableFile out)
      throws AttemptFailed {
    ByteString data = chunk.getData();
    if (chunk.getOffset() != out.size()
        || data.isEmpty()
        || data.size() > item.size() - out.size()) {
      throw failed(
          plan,
          item,
          out,
          "brought " + data.size() + " bytes of offset " + chunk.getOffset(),
          null);
    }
    CRC32C crc = new CRC32C();
    crc.update(data.asReadOnlyByteBuffer());
    if ((int) crc.getValue() != chunk.getCrc32C()) {
      throw failed(plan, item, out, "brought a corrupt chunk", null);
    }
    return data.asReadOnlyByteBuffer();
  }

  private static AttemptFailed failed(
      FetchPlan plan, Item item, WritableFile out, String how, @Nullable Throwable cause) {
    return new AttemptFailed(
        "the transfer of "
            + item.name()
            + " from "
            + plan.peerId()
            + " "
            + how
            + " at offset "
            + out.size()
            + " of "
            + item.size(),
        cause);
  }

  /** The pin would also end by itself. */
  private void release(FetchPlan plan) {
    try {
      var _ =
          TransferGrpc.newBlockingStub(channel)
              .withDeadlineAfter(RELEASE_SECONDS, TimeUnit.SECONDS)
              .releaseCheckpoint(
                  ReleaseCheckpointRequest.newBuilder()
                      .setCheckpointId(plan.checkpointId())
                      .build());
    } catch (StatusRuntimeException e) {
      LOG.info(
          "{} keeps checkpoint {} until it is idle: {}",
          plan.peerId(),
          plan.checkpointId(),
          e.getStatus());
    }
  }

  private void pause(int failures) throws InterruptedException {
    platform.sleep(new Backoff(options.firstBackoff(), options.longestBackoff()).after(failures));
  }
}
