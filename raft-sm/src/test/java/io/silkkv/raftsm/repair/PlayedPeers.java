package io.silkkv.raftsm.repair;

import static org.awaitility.Awaitility.await;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.group.ShardSet;
import io.silkkv.raftsm.shard.Stores;
import io.silkkv.raftsm.transfer.RemoteCheckpoint;
import io.silkkv.raftsm.transfer.ReplicaProgress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Peers of a solo group, whose checkpoints come when the test says so. Thread-safe. */
public final class PlayedPeers implements PeerCopies {
  private final EngineResources resources;
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final BlockingQueue<LogPosition> answers = new LinkedBlockingQueue<>();

  private final AtomicInteger copies = new AtomicInteger();
  private volatile LogPosition given;
  private volatile CompletableFuture<Void> copiesEnd = CompletableFuture.completedFuture(null);

  /** What a replica asked for. */
  public record Request(String from, long minIndex) {}

  public PlayedPeers(EngineResources resources) {
    this.resources = resources;
  }

  public List<Request> requests() {
    return requests;
  }

  public void awaitRequests(int count) {
    await().pollInterval(Duration.ofMillis(5)).until(() -> requests.size() >= count);
  }

  /** From now on, the copy of a shard begins at once and ends with this. */
  public void endCopiesWith(CompletableFuture<Void> end) {
    copiesEnd = end;
  }

  /** How many copies of shards have begun. */
  public int copies() {
    return copies.get();
  }

  /** Answers the request that waits, or else the next. */
  public void give(long term, long index) {
    answers.add(new LogPosition(term, index, 0));
  }

  /** The question whether the group is founded needs no answer of the test. */
  @Override
  public ShardSet shardSet(long group, String peerId, long minIndex) throws IOException {
    if (minIndex < 0) {
      return ShardSet.solo(group, Position.NONE);
    }
    requests.add(new Request(peerId, minIndex));
    try {
      given = answers.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    return ShardSet.solo(group, Position.of(given));
  }

  @Override
  public LogPosition shard(
      long shardId, String peerId, long minIndex, Path incoming, boolean urgent)
      throws IOException, InterruptedException {
    resources.files().createDirectories(incoming);
    LogPosition position = given;
    copies.incrementAndGet();
    copiesEnd.join();

    try (StorageEngine engine =
        Stores.lsm(resources)
            .open(
                incoming,
                new EngineListener() {
                  @Override
                  public void flushWanted() {}

                  @Override
                  public void flushed(LogPosition flushed) {}

                  @Override
                  public void damaged(CorruptionException cause) {
                    throw cause;
                  }

                  @Override
                  public void failed(EngineException cause) {
                    throw cause;
                  }
                })) {
      engine.write(new WriteBatch(), position);
      return engine.rotate(new byte[0]).join();
    }
  }

  @Override
  public CompletableFuture<ReplicaProgress> progress(long group, String peerId) {
    return CompletableFuture.failedFuture(new IOException(peerId + " is silent"));
  }

  @Override
  public RemoteCheckpoint borrow(long shardId, String peerId, long minIndex) throws IOException {
    throw new IOException(peerId + " gives only whole checkpoints");
  }

  @Override
  public void suspect(long shardId, String peerId, String name) {}
}
