package io.silkkv.raftsm.ratis.plain;

import static io.silkkv.raftsm.ratis.plain.PlainRatis.entry;
import static io.silkkv.raftsm.ratis.plain.RatisFaultsTest.fixed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** As {@link RatisFaultsTest}, for the faults that need a stalled thread or a late request. */
@Tag("system")
class RatisRacesTest {
  private PlainRatis n1;
  private RaftServer.Division division;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    n1 = new PlainRatis(directory);
    Log.setAppendEntriesComposeEnabled(n1.properties(), false);
    Log.Appender.setInstallSnapshotEnabled(n1.properties(), false);
    n1.start();
    division = n1.division();
  }

  @AfterEach
  void stop() throws IOException {
    n1.close();
  }

  @Test
  void aLateAppendReplacesTheEntryOfALaterLeader() throws Exception {
    n1.campaign();
    await().until(() -> isIn("waitForResults") && n1.peers().voteRequests().size() == 2);
    // Behind the lock, it waits for the election's thread, and that for the peers.
    var late = new FutureTask<>(() -> n1.accepts("n2", 2, -1, null, entry(2, 0)));
    Thread.ofPlatform().start(late);
    await().until(() -> division.getInfo().getCurrentTerm() == 2);
    assertThat(n1.accepts("n3", 3, -1, null, entry(3, 0))).isTrue();

    n1.peers().close();

    assertThat(late.get()).as(fixed("the terms of TermGate")).isTrue();
    assertThat(division.getRaftLog().getTermIndex(0).getTerm()).isEqualTo(2);
  }

  @Test
  void aCandidateLeadsInATermThatItHasNotWon() throws Exception {
    n1.peers().grantVotes(request -> request.getCandidateTerm() == 1);
    synchronized (n1.division()) {
      n1.campaign();
      await().until(() -> isIn("changeToLeader"));
      // It lacks the previous entry, so this does not wait for the election's thread.
      var _ = n1.server().appendEntriesAsync(n1.request("n3", 2, -1, entry(2, 7)));
      // The timer would do so, but it needs the lock that holds the election's thread up.
      Method campaign = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
      campaign.setAccessible(true);
      campaign.invoke(division, true);
    }

    await(fixed("the check for an election's thread in Campaigns"))
        .until(division.getInfo()::isLeader);
    assertThat(division.getInfo().getCurrentTerm()).isEqualTo(3);
  }

  private static boolean isIn(String method) {
    return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
        .flatMap(thread -> Arrays.stream(thread.getStackTrace()))
        .anyMatch(frame -> frame.getMethodName().equals(method));
  }

  @Test
  void aRepeatedEntryDropsTheMembersOfALaterOne() throws IOException {
    assertThat(n1.accepts("n2", 1, -1, null, entry(1, 0), n1.configuration(1, 1))).isTrue();

    assertThat(n1.accepts("n2", 1, -1, null, entry(1, 0))).isTrue();

    assertMembersAreNotOf(1, "MemberList.append");
  }

  @Test
  void aTruncationDropsTheMembersThatComeWithIt() throws IOException {
    assertThat(n1.accepts("n2", 1, -1, null, entry(1, 0))).isTrue();

    assertThat(n1.accepts("n3", 2, -1, null, entry(2, 0), n1.configuration(2, 1))).isTrue();

    assertMembersAreNotOf(1, "MemberList.append");
  }

  @Test
  void aDeposedLeadersCheckpointNoticeSetsTheMembers() throws IOException {
    LogEntryProto old = n1.configuration(1, 0);
    assertThat(n1.accepts("n3", 2, -1, null, old, n1.configuration(2, 1))).isTrue();

    n1.offerCheckpoint("n2", 1, old);

    assertMembersAreNotOf(1, "MemberList.offer");
  }

  private void assertMembersAreNotOf(long index, String workaround) throws IOException {
    assertThat(division.getRaftLog().get(index).hasConfigurationEntry()).isTrue();
    assertThat(division.getRaftConf().getLogEntryIndex()).as(fixed(workaround)).isLessThan(index);
  }
}
