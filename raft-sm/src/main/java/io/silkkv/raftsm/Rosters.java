package io.silkkv.raftsm;

import io.silkkv.raftsm.group.Roster;
import io.silkkv.raftsm.transfer.Progress;
import io.silkkv.raftsm.transfer.RosterSource;
import org.jspecify.annotations.Nullable;

/** What the open groups of a node tell their peers. */
record Rosters(OpenReplicas open) implements RosterSource {
  @Override
  public byte @Nullable [] offer(long number, long minIndex) {
    GroupReplica group = open.group(number);
    Roster roster = group == null ? null : group.hosted().state().offer(minIndex);
    return roster == null ? null : roster.encode();
  }

  @Override
  public Progress progress(long number) {
    GroupReplica group = open.group(number);
    return group == null ? Progress.NONE : group.hosted().progress();
  }
}
