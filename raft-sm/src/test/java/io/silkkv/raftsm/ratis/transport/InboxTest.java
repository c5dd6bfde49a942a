package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.Test;

/** The test plays the event loop, and steps the pool. A request's term is its name. */
class InboxTest {
  private static final long QUICK = 100;
  private static final long BROKEN = -1;

  private final ArrayDeque<Runnable> pool = new ArrayDeque<>();
  private final List<Long> seen = new ArrayList<>();
  private final Inbox inbox = new Inbox(new Follower(), pool::add);

  private final class Follower implements Inbox.Follower {
    @Override
    public boolean isQuick(AppendEntriesRequestProto request) {
      return request.getLeaderTerm() >= QUICK;
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(
        AppendEntriesRequestProto request, BooleanSupplier abandoned) throws Refusal {
      if (request.getLeaderTerm() == BROKEN) {
        throw new Refusal("broken");
      }
      seen.add(request.getLeaderTerm());
      return CompletableFuture.completedFuture(AppendEntriesReplyProto.getDefaultInstance());
    }
  }

  @CanIgnoreReturnValue
  private CompletableFuture<?> receive(long name) throws IOException {
    return inbox.receive(AppendEntriesRequestProto.newBuilder().setLeaderTerm(name).build());
  }

  @Test
  void aQuickRequestStaysOnTheLoopUnlessItWouldOvertakeASlowOne() throws IOException {
    receive(100);
    receive(1);
    receive(101);
    assertThat(seen).containsExactly(100L);

    pool.remove().run();
    receive(102);

    assertThat(seen).containsExactly(100L, 1L, 101L, 102L);
    assertThat(pool).isEmpty();
  }

  @Test
  void aFailureOnThePoolRefusesOnlyItsRequest() throws IOException {
    CompletableFuture<?> broken = receive(BROKEN);
    CompletableFuture<?> next = receive(1);

    pool.remove().run();

    assertThatThrownBy(broken::join).hasRootCauseMessage("broken");
    assertThat(next).isCompleted();
  }

  @Test
  void onlySoManyWaitAndNoneOfAnEndedConnectionIsAppended() throws IOException {
    for (int i = 0; i < Inbox.MAX_WAITING; i++) {
      receive(i);
    }
    assertThatThrownBy(() -> receive(QUICK)).hasMessageContaining("earlier requests still wait");

    inbox.close();
    pool.remove().run();

    assertThat(seen).isEmpty();
  }
}
