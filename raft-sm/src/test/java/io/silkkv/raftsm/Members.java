package io.silkkv.raftsm;

import io.silkkv.raftsm.group.GroupMember;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Members of groups that need no Raft. */
public final class Members {
  /** Knows nobody else and leads nothing. */
  public static final GroupMember ALONE =
      new GroupMember() {
        @Override
        public boolean leads() {
          return false;
        }

        @Override
        public List<String> otherVoters() {
          return List.of();
        }

        @Override
        public List<String> successors() {
          return List.of();
        }

        @Override
        public boolean votes() {
          return false;
        }

        @Override
        public boolean missesVoters() {
          return false;
        }

        @Override
        public GroupMembers members() {
          return new GroupMembers(Set.of(), false);
        }

        @Override
        public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
          return CompletableFuture.failedFuture(new IllegalStateException("nobody is there"));
        }

        @Override
        public void mayVote(boolean allowed) {}

        @Override
        public void enforce() {}

        @Override
        public CompletableFuture<Void> transferLeadership(String peerId) {
          return CompletableFuture.failedFuture(new IllegalStateException("nobody is there"));
        }
      };

  private Members() {}
}
