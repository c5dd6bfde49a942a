package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.ratis.transport.CachedEntries;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real Ratis. An entry that was evicted comes back from its file as another object. */
class CachedEntriesTest {
  @TempDir Path directory;

  @Test
  void evictsWhatAllMembersHaveOnceAndKeepsWhatOneLacks() throws IOException {
    try (HostCluster cluster = new HostCluster(directory, HostCluster.fast()).startAll()) {
      String leader = cluster.awaitLeader();
      RaftServer.Division division = cluster.division(leader);
      RaftLog log = division.getRaftLog();
      long index = cluster.write(leader, "at all members").getLogIndex();
      Awaitility.await()
          .until(() ->
              division.getCommitInfos().stream().allMatch(at -> at.getCommitIndex() >= index));
      cluster.stop(cluster.others(leader).get(0));
      LogEntryProto lacked = log.get(cluster.write(leader, "at two").getLogIndex());
      LogEntryProto common = log.get(index);
      CachedEntries cached = new CachedEntries(division);

      passASecond(cached);
      assertThat(log.get(index)).isSameAs(common);

      passASecond(cached);
      assertThat(log.get(lacked.getIndex())).isSameAs(lacked);
      LogEntryProto loaded = log.get(index);
      assertThat(loaded).isEqualTo(common).isNotSameAs(common);

      passASecond(cached);
      assertThat(log.get(index)).isSameAs(loaded);
    }
  }

  private static void passASecond(CachedEntries cached) {
    for (int tick = 0; tick < 10; tick++) {
      cached.tick();
    }
  }
}
