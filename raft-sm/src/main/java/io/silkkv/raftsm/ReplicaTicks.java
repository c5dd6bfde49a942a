package io.silkkv.raftsm;

import io.silkkv.raftsm.consensus.Consensus;
import io.silkkv.raftsm.expiry.WallClocks;
import io.silkkv.raftsm.group.StagedSweeper;
import io.silkkv.raftsm.host.LogLimits;
import io.silkkv.raftsm.propose.EntrySpacing;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.runtime.FairShare;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The periodic work that concerns all replicas of a node. It runs on the thread that ticks the
 * groups.
 */
record ReplicaTicks(Consensus consensus, OpenReplicas open) {
  /**
   * Divides the node's memory for sessions among the shards, and that for logs among the groups.
   */
  void shareMemory(FairShare sessionBytes, LogLimits logLimits) {
    sessionBytes.update(open.shards().stream().mapToLong(shard -> shard.store().sessionBytes()));
    logLimits.update(
        open.groups().stream().mapToLong(group -> group.hosted().state().unflushedEntries()));
  }

  /** Divides the fsyncs per second that the volume allows among the groups. */
  void shareSyncs(EntrySpacing spacing, long perSecond, long now) {
    Map<Long, Long> indexes = new HashMap<>();
    if (perSecond > 0) {
      open.groups().forEach(group -> indexes.put(group.number(), group.lastLogIndex()));
    }
    spacing.update(perSecond, indexes, now);
  }

  /** Lets the pulse carry the wall clocks from now on. */
  void exchangeWallClocks(WallClocks walls, InstantSource own) {
    Pulse pulse = consensus.pulse();
    pulse.tellTime(own::millis);
    pulse.listen(
        new Pulse.Listener() {
          @Override
          public void clockRead(String peerId, long wallMillis, long askedAtNanos) {
            walls.clockRead(peerId, wallMillis, askedAtNanos);
          }
        });
  }

  /** Also without TTLs: the first may be followed by a power cut at once. */
  void followWallClocks(WallClocks walls) {
    Set<String> voters = new TreeSet<>();

    open.groups().stream()
        .filter(GroupReplica::leads)
        .forEach(group -> voters.addAll(group.members().voters()));
    walls.follow(voters);
  }

  /** How far each group has applied its log; null while one of them is not open. */
  @Nullable List<StagedSweeper.Progress> progress() {
    List<StagedSweeper.Progress> all = new ArrayList<>();
    for (long number : consensus.running()) {
      GroupReplica group = open.group(number);
      if (group == null) {
        return null;
      }
      long applied = group.hosted().state().shardSet().index();
      all.add(
          new StagedSweeper.Progress(
              number, group.leaderPeerId() != null, applied, group.lastLogIndex()));
    }
    return all;
  }
}
