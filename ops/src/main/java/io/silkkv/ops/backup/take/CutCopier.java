package io.silkkv.ops.backup.take;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupWriter;
import io.silkkv.router.Shard;
import io.silkkv.router.pace.RateLimit;
import io.silkkv.v1.ExportImageResponse;
import io.silkkv.v1.ReadImageFileResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.commons.io.output.ProxyOutputStream;

/**
 * Copies the files of a cut into the catalog, unless they are there. Each source node has a thread
 * that copies and one that renews its lease. Used once.
 */
final class CutCopier {
  private static final int CHUNK_BYTES = 256 << 10;
  private static final int CHUNKS_IN_FLIGHT = 4;
  private static final long RENEW_SECONDS = 5;
  private static final long PROGRESS_MILLIS = 250;

  private final Cut cut;
  private final ReplicaSelector sources;
  private final BackupWriter writer;
  private final Scrub scrub;
  private final RateLimit rate;
  private final Map<Long, Backup.Shard> finished = new ConcurrentHashMap<>();
  private final AtomicInteger exported = new AtomicInteger();
  private final AtomicLong totalBytes = new AtomicLong();
  private final AtomicLong reusedBytes = new AtomicLong();
  private final AtomicLong copiedBytes = new AtomicLong();

  CutCopier(Cut cut, ReplicaSelector sources, BackupWriter writer, Scrub scrub, RateLimit rate) {
    this.cut = cut;
    this.sources = sources;
    this.writer = writer;
    this.scrub = scrub;
    this.rate = rate;
  }

  long copiedBytes() {
    return copiedBytes.get();
  }

  /** Returns the shards in key order. Throws a {@link CutFailedException} when a source fails. */
  List<Backup.Shard> run(BackupRun.Watcher watcher) throws InterruptedException {
    List<Shard> shards = cut.map().shards();
    ExecutorService threads =
        Executors.newCachedThreadPool(task -> {
          Thread thread = new Thread(task, "silkkv-backup");
          thread.setDaemon(true);
          return thread;
        });
    try {
      CompletionService<?> tasks = start(threads);
      while (finished.size() < shards.size()) {
        Future<?> ended = tasks.poll(PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
        if (ended != null) {
          ended.get();
        }
        boolean known = exported.get() == shards.size();
        watcher.progress(reusedBytes.get() + copiedBytes.get(), known ? totalBytes.get() : 0);
      }
      return shards.stream().map(shard -> finished.get(shard.shardId())).toList();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e);
    } finally {
      threads.shutdownNow();
      // Lets uploads remove what they began.
      threads.awaitTermination(1, TimeUnit.MINUTES);
    }
  }

  private CompletionService<?> start(Executor threads) {
    CompletionService<CutNode> tasks = new ExecutorCompletionService<>(threads);
    cut.pinned()
        .forEach((node, shards) -> {
          CountDownLatch done = new CountDownLatch(1);
          var unusedCopy =
              tasks.submit(() -> {
                copyShards(node, shards);
                done.countDown();
                return node;
              });
          var unusedRenewal =
              tasks.submit(() -> {
                while (!done.await(RENEW_SECONDS, TimeUnit.SECONDS)) {
                  node.renew().awaitWithRetries();
                }
                return node;
              });
        });
    return tasks;
  }

  private void copyShards(CutNode node, List<Shard> shards)
      throws IOException, InterruptedException {
    long shardId = 0;
    try {
      // All first: a view collects later writes, and is lost when its shard moves.
      Queue<ExportImageResponse> images = new ArrayDeque<>();
      for (Shard shard : shards) {
        shardId = shard.shardId();
        ExportImageResponse image = node.export(shardId).awaitWithRetries();
        images.add(image);
        image.getFilesList().forEach(file -> totalBytes.addAndGet(file.getSize()));
        exported.incrementAndGet();
      }
      for (Shard shard : shards) {
        shardId = shard.shardId();
        finished.put(shardId, copyImage(node, shard, images.remove()));
      }
    } catch (CutFailedException e) {
      sources.blame(shardId, node.id(), e.kind());
      throw e;
    }
  }

  private Backup.Shard copyImage(CutNode node, Shard shard, ExportImageResponse image)
      throws IOException, InterruptedException {
    long shardId = shard.shardId();
    List<Backup.File> files = new ArrayList<>();
    for (ExportImageResponse.File listed : image.getFilesList()) {
      String sha256 = node.digest(shardId, listed.getName()).awaitWithRetries().getSha256();
      var file = new Backup.File(listed.getName(), listed.getSize(), sha256);
      if (scrub.test(file)) {
        writer.reread(file, pacedSink());
      }
      if (writer.has(file)) {
        reusedBytes.addAndGet(file.bytes());
      } else {
        copyFile(node, shardId, file);
      }
      files.add(file);
    }
    node.dropImage(shardId).awaitWithRetries();
    ByteString end = Objects.requireNonNullElse(shard.end(), ByteString.EMPTY);
    return new Backup.Shard(
        shardId, shard.start(), end, image.getSequence(), node.id(), files, image.getClockMillis());
  }

  /** Drops what it is given, at the rate of a copy. */
  private OutputStream pacedSink() {
    return new ProxyOutputStream(OutputStream.nullOutputStream()) {
      @Override
      protected void afterWrite(int bytes) throws InterruptedIOException {
        LockSupport.parkNanos(rate.waitAfter(bytes));
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException("interrupted");
        }
      }
    };
  }

  private void copyFile(CutNode node, long shardId, Backup.File file)
      throws IOException, InterruptedException {
    Queue<CutNode.Call<ReadImageFileResponse>> reads = new ArrayDeque<>();
    try (BackupWriter.Upload upload = writer.upload(file)) {
      long asked = 0;
      while (asked < file.bytes() || !reads.isEmpty()) {
        if (asked < file.bytes() && reads.size() < CHUNKS_IN_FLIGHT) {
          int length = (int) Math.min(CHUNK_BYTES, file.bytes() - asked);
          LockSupport.parkNanos(rate.waitAfter(length));
          reads.add(node.read(shardId, file.name(), asked, length));
          asked += length;
        } else {
          ByteString data = reads.remove().awaitWithRetries().getData();
          data.writeTo(upload);
          copiedBytes.addAndGet(data.size());
        }
      }
      if (!upload.finish()) {
        throw new CutFailedException(
            CutFailedException.Kind.DAMAGED,
            node.id()
                + ": "
                + file.name()
                + " of shard "
                + shardId
                + " does not match its SHA-256");
      }
    }
  }
}
