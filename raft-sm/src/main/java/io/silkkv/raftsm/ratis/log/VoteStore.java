package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.raftsm.log.LogDamagedException;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second, durable record of this node's votes, from which Ratis' own ({@code raft-meta}) is
 * restored. That file survives neither a full disk nor, for certain, a power cut (docs/ratis.md).
 *
 * <p>Invariants, for each group:
 *
 * <ol>
 *   <li>At most one vote of a term leaves the node, and none of an earlier term than the last.
 *       Ratis can vote for itself and for another in one term; {@link #cast} throws for the second.
 *   <li>A vote is durable before anybody counts it: before the reply to a candidate is sent, and
 *       before this node, as a candidate, sees any reply. A failed fsync ends the process.
 *   <li>The record of a vote is deleted only once a later one is durable. So after any crash the
 *       directory has the newest vote that was counted, or a later one.
 *   <li>Before Ratis opens the group, {@code raft-meta} is not older than the record. Where they
 *       differ within a term, the record wins: its vote is the one that left.
 *   <li>The directory has a record before Ratis first writes. If neither it nor {@code raft-meta}
 *       can be read, the vote is lost, and the replica refuses to start.
 * </ol>
 *
 * <p>A vote is only the name of an empty file. Rewriting one file, as Ratis does, needs a free
 * block and a lock, and has a moment in which the old vote is gone. A name usually fits on a full
 * disk, and threads need no lock, because they only add names and delete outdated ones.
 *
 * <p>The record need not know every term that Ratis knew. What a replica has acknowledged to a
 * leader is in its log, with that leader's term, and {@code StartingLog} raises the term to the
 * log's at every start. A leader of an earlier term that the replica would follow again can neither
 * be elected again nor commit anything: it needs one of those who voted for the later leader.
 *
 * <pre>
 * directory = shards/ID/votes
 * name      = term:decimal "-" candidate        candidate in URL encoding, empty for nobody
 * </pre>
 *
 * <p>Thread-safe.
 */
public final class VoteStore {
  private static final Logger LOG = LoggerFactory.getLogger(VoteStore.class);

  private final FileSystem files;
  private final Path raftDirectory;
  private final LongFunction<Path> shardDirectory;
  private final BiConsumer<String, Throwable> fatal;

  /** The newest vote of each group that may leave; the first of its term. */
  private final ConcurrentMap<UUID, Vote> given = new ConcurrentHashMap<>();

  /** The newest vote of each group whose fsync this process has begun. */
  private final ConcurrentMap<UUID, Sync> syncs = new ConcurrentHashMap<>();

  private record Sync(Vote vote, CompletableFuture<Void> durable) {}

  /**
   * @param raftDirectory where Ratis keeps its groups
   * @param shardDirectory where we keep what belongs to a shard
   * @param fatal told when a vote may or may not be durable, and the process has to end
   */
  public VoteStore(
      FileSystem files,
      Path raftDirectory,
      LongFunction<Path> shardDirectory,
      BiConsumer<String, Throwable> fatal) {
    this.files = files;
    this.raftDirectory = raftDirectory;
    this.shardDirectory = shardDirectory;
    this.fatal = fatal;
  }

  /**
   * This replica votes for the candidate of an election. The vote is durable when this returns.
   *
   * @throws IOException when it is not, or when this replica has voted otherwise in this term or
   *     voted in a later one: nobody may hear of it
   */
  public void cast(RequestVoteRequestProto election) throws IOException {
    if (!election.getPreVote()) {
      cast(group(election), vote(election));
    }
  }

  private void cast(UUID group, Vote vote) throws IOException {
    try {
      write(group, vote, Runnable::run).join();
    } catch (CompletionException failure) {
      throw new IOException(String.valueOf(failure.getCause()), failure);
    }
    deleteBefore(directory(group), vote);
  }

  /**
   * Binds this replica to a vote, and starts its fsync on an executor. Nobody may count the vote
   * before {@link #cast} has returned.
   */
  public void begin(RequestVoteRequestProto election, Executor executor) throws IOException {
    if (!election.getPreVote()) {
      var _ = write(group(election), vote(election), executor);
    }
  }

  private static UUID group(RequestVoteRequestProto election) {
    return RaftGroupId.valueOf(election.getServerRequest().getRaftGroupId().getId()).getUuid();
  }

  private static Vote vote(RequestVoteRequestProto election) {
    return new Vote(
        election.getCandidateTerm(), election.getServerRequest().getRequestorId().toStringUtf8());
  }

  /** Completes when the vote is durable. All callers for one vote share its fsync. */
  private CompletableFuture<Void> write(UUID group, Vote vote, Executor executor)
      throws IOException {
    Vote newest = later(group, vote);
    if (!newest.equals(vote)) {
      throw new IOException("the vote " + name(vote) + " comes after the vote " + name(newest));
    }
    Sync begun = syncs.get(group);
    if (begun != null && begun.vote().equals(vote)) {
      return begun.durable();
    }
    Path directory = directory(group);
    if (!files.exists(directory)) {
      files.createDirectories(directory);
    }
    Path name = directory.resolve(name(vote));
    try {
      files.create(name, IoClass.LOG).close();
    } catch (FileAlreadyExistsException again) {
      LOG.debug("{} is there, and perhaps not durable yet", name, again);
    }
    Sync own = new Sync(vote, new CompletableFuture<>());
    Sync shared = syncs.merge(group, own, (old, next) -> old.vote().equals(vote) ? old : next);
    if (shared.equals(own)) {
      executor.execute(() -> sync(directory, own));
    }
    return shared.durable();
  }

  private void sync(Path directory, Sync sync) {
    try {
      files.syncDirectory(directory);
      sync.durable().complete(null);
    } catch (IOException | RuntimeException failure) {
      // To sync once more would prove nothing.
      try {
        fatal.accept(
            "the vote " + directory.resolve(name(sync.vote())) + " may not be durable", failure);
      } finally {
        sync.durable().completeExceptionally(failure);
      }
    }
  }

  /** Takes a vote when it is later than the one that is there. */
  private Vote later(UUID group, Vote vote) {
    return given.merge(group, vote, (old, other) -> other.isAfter(old) ? other : old);
  }

  private void deleteBefore(Path directory, Vote vote) throws IOException {
    for (String name : files.list(directory)) {
      Vote other = parse(name);
      if (other != null && vote.isAfter(other)) {
        try {
          files.delete(directory.resolve(name));
        } catch (NoSuchFileException gone) {
          LOG.debug("a later vote has deleted {} as well", name, gone);
        }
      }
    }
  }

  /**
   * To be called before Ratis opens the groups that are on the disk.
   *
   * @throws LogDamagedException when the vote of one is lost
   * @throws IOException when a lost {@code raft-meta} cannot be written again yet
   */
  public void prepareAll() throws IOException {
    for (UUID group : LogDirectory.groups(files, raftDirectory)) {
      prepare(group);
    }
  }

  /** As {@link #prepareAll}, for one group, which need not exist yet. */
  public void prepare(UUID group) throws IOException {
    Path ratis = raftDirectory.resolve(group.toString());
    Vote recorded = recorded(group);
    if (recorded != null) {
      later(group, recorded);
    }
    Vote known;
    try {
      known = RaftMeta.read(files, ratis);
    } catch (LogDamagedException damaged) {
      if (recorded == null) {
        throw damaged;
      }
      Vote restored = atLeastTheLog(ratis, recorded, damaged);
      assert !recorded.isAfter(restored) : "invariant 4: " + restored + " is before " + recorded;
      restore(ratis, restored, "it was damaged");
      return;
    }
    if (recorded == null || (known != null && known.isAfter(recorded))) {
      cast(group, known == null ? Vote.NONE : known);
    } else if (known == null && recorded.isAfter(Vote.NONE)) {
      restore(ratis, recorded, "the directory of the group is missing");
    } else if (known != null && !known.equals(recorded)) {
      restore(ratis, recorded, "it held " + known + ", not the last vote that left");
    }
  }

  /** The log tells terms that the replica has seen since its last vote. */
  private Vote atLeastTheLog(Path ratis, Vote recorded, LogDamagedException why)
      throws IOException {
    // Without the engine's position: what is damaged here may be flushed, but hardly ever both.
    LogCheck check = LogCheck.of(files, ratis.resolve(RaftMeta.CURRENT), -1);
    if (check.state() == LogCheck.State.DAMAGED) {
      why.addSuppressed(new IOException("the log is damaged, too: " + check));
      throw why;
    }
    return check.term() > recorded.term() ? new Vote(check.term(), "") : recorded;
  }

  private void restore(Path ratis, Vote vote, String why) throws IOException {
    try {
      RaftMeta.write(files, ratis, vote);
    } catch (IOException failure) {
      throw new IOException(
          RaftMeta.file(ratis)
              + " has to be written again and cannot be: "
              + failure.getMessage()
              + ". Nothing is lost: free space on this disk and start again",
          failure);
    }
    LOG.warn("{} is restored as {}: {}", RaftMeta.file(ratis), vote, why);
  }

  /** The newest vote on the disk; null when there is none. */
  private @Nullable Vote recorded(UUID group) throws IOException {
    Path directory = directory(group);
    Vote newest = null;
    if (files.exists(directory)) {
      for (String name : files.list(directory)) {
        if (name.startsWith(".")) {
          continue; // Left by a file browser or a copy tool.
        }
        Vote vote = parse(name);
        if (vote == null || (newest != null && conflict(vote, newest))) {
          throw LogDamagedException.vote(
              directory, "it holds " + name + (newest == null ? "" : " and " + name(newest)));
        }
        newest = newest == null || vote.isAfter(newest) ? vote : newest;
      }
    }
    return newest;
  }

  private static boolean conflict(Vote one, Vote other) {
    return !one.isAfter(other) && !other.isAfter(one);
  }

  /** A group is taken off this node, with its files. */
  public void forget(UUID group) {
    given.remove(group);
    syncs.remove(group);
  }

  private Path directory(UUID group) {
    return shardDirectory.apply(group.getLeastSignificantBits()).resolve("votes");
  }

  private static String name(Vote vote) {
    return vote.term() + "-" + URLEncoder.encode(vote.candidate(), StandardCharsets.UTF_8);
  }

  private static @Nullable Vote parse(String name) {
    int dash = name.indexOf('-');
    try {
      long term = Long.parseLong(name.substring(0, Math.max(0, dash)));
      return new Vote(term, URLDecoder.decode(name.substring(dash + 1), StandardCharsets.UTF_8));
    } catch (IllegalArgumentException other) {
      return null;
    }
  }
}
