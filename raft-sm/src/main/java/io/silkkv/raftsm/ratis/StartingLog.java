package io.silkkv.raftsm.ratis;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.group.LossTerms;
import io.silkkv.raftsm.host.VoteBan;
import io.silkkv.raftsm.log.LogDamagedException;
import io.silkkv.raftsm.ratis.log.LogCheck;
import io.silkkv.raftsm.ratis.log.LogEnd;
import io.silkkv.raftsm.ratis.log.LogQuarantine;
import io.silkkv.raftsm.ratis.log.Segment;
import io.silkkv.raftsm.ratis.log.StoredMembers;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Set;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies and repairs the Raft log of a replica that starts: all of it is read before Ratis opens
 * it, and what is damaged is set aside. Its end is compared with the end marker, its beginning with
 * the engine. What that takes away from this replica it gets again from the others, and does not
 * vote before ({@link VoteBan}). Where there are no others, the start is refused.
 */
final class StartingLog {
  private static final Logger LOG = LoggerFactory.getLogger(StartingLog.class);

  private final long group;
  private final FileSystem files;
  private final ReplicaFiles own;
  private final ReplicaListener listener;
  private final InstantSource wallClock;
  private final boolean allUpgraded;

  StartingLog(
      long group,
      FileSystem files,
      ReplicaFiles own,
      ReplicaListener listener,
      InstantSource wallClock,
      boolean allUpgraded) {
    this.group = group;
    this.files = files;
    this.own = own;
    this.listener = listener;
    this.wallClock = wallClock;
    this.allUpgraded = allUpgraded;
  }

  /**
   * Makes a log fit for Ratis.
   *
   * @param flushed up to where the shards are durable
   * @param givenVoters whom the group starts with when the disk names nobody; may be empty
   * @throws LogDamagedException when entries are lost that no other replica can have, or the
   *     members of the group
   */
  void prepare(RaftStorage storage, LogEnd flushed, Set<String> givenVoters) throws IOException {
    Path log = storage.getStorageDir().getCurrentDir().toPath();
    LogEnd marked = own.endMarker().read();

    LogCheck check =
        LogCheck.of(files, log, flushed.index(), marked == null ? Long.MAX_VALUE : marked.index());
    LOG.info("group {}: read {} bytes of its log: {}", group, check.bytes(), check.state());
    LogEnd had = marked == null ? LogEnd.NONE : marked;
    Set<String> voters = check.voters().isEmpty() ? givenVoters : check.voters();
    String loss = loss(log, check, flushed, had, voters);
    if (loss != null) {
      own.ban().lost(loss, voters);
    }
    StoredMembers.prepare(files, log, check);
    new LogQuarantine(files, log, own.damagedLog()).take(check);
    // Entries behind a gap that nobody can fill are never applied.
    boolean givenUp =
        own.ban().lossAccepted()
            && own.ban().isAlone(voters)
            && Segment.firstIndex(files, log) > flushed.index() + 1;
    LogEnd held = givenUp ? flushed : end(check, flushed);
    if (givenUp || check.lastIndex() < flushed.index()) {
      // Ratis would vote by the end of such a log, and refuse the next entry as a gap.
      Segment.deleteAll(files, log);
    }
    if (check.state() != LogCheck.State.INTACT) {
      LOG.warn("group {}: its log was repaired: {}", group, check);
      tell(check);
    }
    neverBehindTheLog(
        storage.getMetadataFile(), Math.max(check.term(), Math.max(held.term(), had.term())));
    own.endMarker().open(held);
    // A group without members is started once more, with them.
    if (own.ban().lossAccepted() && !voters.isEmpty()) {
      RaftStorageMetadataFile terms = storage.getMetadataFile();
      boolean versionsLeap = allUpgraded || own.ban().isAlone(voters);
      long leap = LossTerms.after(terms.getMetadata().getTerm(), wallClock.instant(), versionsLeap);
      terms.persist(RaftStorageMetadata.valueOf(leap, null));
      own.ban().lift();
    }
    if (loss != null && own.ban().inForce()) {
      listener.event(ReplicaEvent.of(ReplicaEvent.Kind.VOTE_BANNED, group, "cause", loss));
    }
  }

  private static LogEnd end(LogCheck check, LogEnd flushed) {
    return check.lastIndex() > flushed.index()
        ? new LogEnd(check.term(), check.lastIndex())
        : flushed;
  }

  /** What the replica has lost; null when nothing. */
  private @Nullable String loss(
      Path log, LogCheck check, LogEnd flushed, LogEnd had, Set<String> voters) throws IOException {
    if (check.state() == LogCheck.State.DAMAGED) {
      return String.format(
          Locale.ROOT,
          "its Raft log is damaged after entry %d: %s at offset %d: %s",
          check.lastIndex(),
          log.resolve(check.file()),
          check.offset(),
          check.reason());
    }
    LogEnd held = end(check, flushed);
    if (flushed.index() < had.index() && held.lacks(had)) {
      return String.format(
          Locale.ROOT,
          "files in %s or %s are missing or old: they end with %s, but had %s",
          log,
          own.directory(),
          held,
          had);
    }
    long first = Segment.firstIndex(files, log);
    // One of two keeps its vote: no leader could repair it otherwise, and its log's end is true.
    if (first > flushed.index() + 1 && voters.size() != 2) {
      return String.format(
          Locale.ROOT,
          "entries %d to %d are neither in its engine in %s nor in its Raft log %s",
          flushed.index() + 1,
          first - 1,
          own.directory(),
          log);
    }
    return own.ban().inForce() ? "it has not got back what it lost of " + log : null;
  }

  /**
   * Ratis goes on when it could not write the term of a new leader, and may then have entries of
   * that term in its log. With a lower term it would listen to an earlier leader again, which might
   * cut them off. Votes of the term that is reached here cannot be given to the wrong one: a
   * candidate of that term that is not its leader has an older log.
   */
  private void neverBehindTheLog(RaftStorageMetadataFile file, long term) throws IOException {
    RaftStorageMetadata known = file.getMetadata();
    if (term > known.getTerm()) {
      LOG.warn("group {}: {} is older than its log of term {}", group, known, term);
      file.persist(RaftStorageMetadata.valueOf(term, null));
    }
  }

  private void tell(LogCheck check) {
    listener.event(
        ReplicaEvent.of(
            ReplicaEvent.Kind.LOG_CUT,
            group,
            "state",
            check.state().toString(),
            "at",
            check.toString(),
            "aside",
            Integer.toString(check.obsolete().size() + check.lost().size())));
  }
}
