package io.silkkv.raftsm;

import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.member.PeerSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Members of groups that need no Raft. */
public final class Members implements GroupMember {
  /** Knows nobody else and leads nothing. */
  public static final GroupMember ALONE = new Members(List.of());

  private final List<String> others;

  /** The peers that were asked to lead. Whoever is asked takes over. */
  public final List<String> asked = new ArrayList<>();

  public boolean leads;

  /** A voter among others. */
  public Members(List<String> others) {
    this.others = others;
  }

  @Override
  public boolean leads() {
    return leads;
  }

  @Override
  public List<String> otherVoters() {
    return others;
  }

  @Override
  public List<String> successors() {
    return leads ? others : List.of();
  }

  @Override
  public boolean votes() {
    return !others.isEmpty();
  }

  @Override
  public boolean missesVoters() {
    return false;
  }

  @Override
  public GroupMembers members() {
    Set<String> voters = new HashSet<>(others);
    if (votes()) {
      voters.add("self");
    }
    return new GroupMembers(voters, votes());
  }

  @Override
  public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
    return CompletableFuture.failedFuture(new IllegalStateException("nobody is there"));
  }

  @Override
  public void holdBack(Map<String, Long> followed) {}

  @Override
  public void letVote() {}

  @Override
  public void mayVote(boolean allowed) {}

  @Override
  public void enforce() {}

  @Override
  public CompletableFuture<Void> transferLeadership(String peerId) {
    if (!leads) {
      return CompletableFuture.failedFuture(new IllegalStateException("it does not lead"));
    }
    asked.add(peerId);
    leads = false;
    return CompletableFuture.completedFuture(null);
  }
}
