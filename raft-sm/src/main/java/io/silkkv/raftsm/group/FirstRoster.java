package io.silkkv.raftsm.group;

import java.util.List;

/** The roster of a group that begins with data, and has no log before it. */
public final class FirstRoster {
  private FirstRoster() {}

  /** A founded group whose shards are all flushed at one position. */
  public static Roster of(long group, long mapVersion, List<Long> shardIds, Position at) {
    Roster roster = Roster.solo(group, at);
    roster.remove(group);
    shardIds.forEach(
        shardId -> roster.put(new RosterEntry(shardId, Position.ZERO, at.index(), at, 0)));
    roster.changed(mapVersion, at.index());
    return roster;
  }
}
