package io.silkkv.raftsm.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** In virtual time. n1 leads group 2, and was last heard at 0. */
class LeaderMonitorTest {
  private final World world = new World(1, line -> {});
  private final Host host = new Host(world, "host", 1);

  /** Who stood, and at which millisecond. */
  private final List<String> stood = new ArrayList<>();

  private final List<String> forgot = new ArrayList<>();

  private LeaderMonitor follower(String name, long group) {
    var follower =
        new LeaderMonitor.Follower() {
          @Override
          public String self() {
            return name;
          }

          @Override
          public Collection<String> voters() {
            return List.of("n3", "n1", "n2");
          }

          @Override
          public void forgetLeader(BooleanSupplier due) {
            if (due.getAsBoolean()) {
              forgot.add(name + "@" + TimeUnit.NANOSECONDS.toMillis(world.now()));
            }
          }

          @Override
          public void campaign(BooleanSupplier due) {
            if (due.getAsBoolean()) {
              stood.add(name + "@" + TimeUnit.NANOSECONDS.toMillis(world.now()));
            }
          }
        };
    var watch =
        new LeaderMonitor(
            group, follower, Duration.ofSeconds(1), host.nanoTime(), host.timer("timer"));
    watch.heard("n1", 5);
    return watch;
  }

  private void pass(long millis) {
    AtomicBoolean over = new AtomicBoolean();
    world.after(Duration.ofMillis(millis), () -> over.set(true));
    assertThat(world.runUntil(over::get, Duration.ofHours(1))).isTrue();
  }

  @Test
  void followersCampaignInTurnOnceTheirPromiseHasEndedAndThenLeaveItToTheLibrary() {
    List<LeaderMonitor> both = List.of(follower("n2", 2), follower("n3", 2));
    pass(400);
    for (int stream = 0; stream < 2; stream++) {
      both.forEach(watch -> watch.hungUp("n1"));
    }

    pass(60_000);

    assertThat(stood).startsWith("n2@1020", "n3@1070", "n2@1120").hasSize(17);
    assertThat(forgot).containsExactlyInAnyOrder("n2@1000", "n3@1000");
  }

  @Test
  void theNextGroupBeginsWithAnotherFollower() {
    follower("n2", 3).hungUp("n1");
    follower("n3", 3).hungUp("n1");

    pass(1_050);

    assertThat(stood).containsExactly("n3@1020");
  }

  @Test
  void nobodyCampaignsForSilenceAResetOrTheEndOfAnotherPeersStream() {
    var _ = follower("n2", 2);
    follower("n2", 2).hungUp("n3");
    follower("newcomer", 2).hungUp("n1");
    LeaderMonitor reset = follower("n2", 2);
    reset.hungUp("n1");
    pass(1_000);
    reset.heard("n1", 5);

    pass(60_000);

    assertThat(stood).isEmpty();
    assertThat(forgot).isEmpty();
  }

  @Test
  void aSlowSuccessorIsNotOvertakenUntilItHangsUpItself() {
    LeaderMonitor watch = follower("n3", 2);
    watch.hungUp("n1");
    watch.expectSuccessor(6);
    pass(3_000);
    assertThat(stood).isEmpty();

    watch.heard("n2", 6);
    watch.hungUp("n2");
    pass(1_100);

    assertThat(stood).containsExactly("n3@4070");
  }

  @Test
  void aVoterLetsItsCandidateFinish() {
    LeaderMonitor watch = follower("n3", 2);
    watch.hungUp("n1");
    pass(1_030);
    watch.supported();

    pass(400);

    assertThat(stood).containsExactly("n3@1370");
  }
}
