package io.silkkv.raftsm.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.transfer.ReplicaProgress;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LearnersTest {
  private static final Set<String> BEFORE = Set.of("n1");
  private static final List<PeerSpec> AFTER =
      List.of(new PeerSpec("n1", "h:1"), new PeerSpec("n2", "h:2"));

  private final List<String> asked = new ArrayList<>();
  private CompletableFuture<ReplicaProgress> answer = new CompletableFuture<>();
  private final Learners learners =
      new Learners(
          2,
          played(
              GroupMember.class,
              (self, method, arguments) -> {
                asked.add(method.getName());
                return new CompletableFuture<Void>();
              }),
          played(PeerCopies.class, (self, method, arguments) -> answer));

  @Test
  void aNewReplicaVotesOnlyWhenItIsIntactHoweverOftenThatIsAskedFor() {
    CompletableFuture<Void> first = learners.change(BEFORE, AFTER, 10);
    assertThat(learners.change(BEFORE, AFTER, 10)).isCompletedExceptionally();
    assertThat(asked).isEmpty();

    answer.complete(new ReplicaProgress(9, true, 10));
    learners.tick();
    assertThat(asked).containsExactly("holdBack", "changeMembers");

    answer = CompletableFuture.completedFuture(new ReplicaProgress(10, false, 10));
    learners.tick();
    assertThat(asked).endsWith("letVote");
    assertThat(first).isNotDone();
  }

  private static <T> T played(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }
}
