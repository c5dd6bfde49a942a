package io.silkkv.raftsm.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.PeerSpec;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.transfer.Progress;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NewcomersTest {
  private static final Set<String> BEFORE = Set.of("n1");
  private static final List<PeerSpec> AFTER =
      List.of(new PeerSpec("n1", "h:1"), new PeerSpec("n2", "h:2"));

  private final List<String> asked = new ArrayList<>();
  private CompletableFuture<Progress> answer = new CompletableFuture<>();
  private final Newcomers newcomers =
      new Newcomers(
          2,
          played(
              GroupMember.class,
              (self, method, arguments) -> {
                asked.add(method.getName());
                return new CompletableFuture<Void>();
              }),
          played(PeerCopies.class, (self, method, arguments) -> answer));

  @Test
  void aNewReplicaVotesOnlyWhenItIsWholeHoweverOftenThatIsAskedFor() {
    CompletableFuture<Void> first = newcomers.change(BEFORE, AFTER, 10);
    assertThat(newcomers.change(BEFORE, AFTER, 10)).isCompletedExceptionally();
    assertThat(asked).isEmpty();

    answer.complete(new Progress(9, true, 10));
    newcomers.tick();
    assertThat(asked).containsExactly("holdBack", "changeMembers");

    answer = CompletableFuture.completedFuture(new Progress(10, false, 10));
    newcomers.tick();
    assertThat(asked).endsWith("letVote");
    assertThat(first).isNotDone();
  }

  private static <T> T played(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }
}
