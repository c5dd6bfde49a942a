package io.silkkv.raftsm.ratis.transport;

import static io.silkkv.raftsm.ratis.plain.PlainRatis.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.ratis.plain.PlainRatis;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower of plain Ratis; the test plays its leaders n2 and later n3. */
class AckReportingLeaderStateTest {
  private PlainRatis follower;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    follower = new PlainRatis(directory);
    follower.start();
  }

  @AfterEach
  void stop() throws IOException {
    follower.close();
  }

  @Test
  void aHeartbeatDoesNotCommitWhatAnEarlierLeaderLeft() throws IOException {
    assertThat(append("n2", 5, -1, null, entry(5, 0))).isEqualTo(AppendResult.SUCCESS);

    assertThat(append("n3", 6, 1, null)).isEqualTo(AppendResult.SUCCESS);

    assertThat(append("n3", 6, 1, null, entry(6, 0), entry(6, 1))).isEqualTo(AppendResult.SUCCESS);
  }

  @Test
  void theFirstEntriesDoNotCommitTheOneBehindThem() throws IOException {
    assertThat(append("n2", 5, -1, null, entry(5, 0), entry(5, 1))).isEqualTo(AppendResult.SUCCESS);

    assertThat(append("n3", 6, 1, null, entry(5, 0))).isEqualTo(AppendResult.SUCCESS);

    assertThat(append("n3", 6, 1, entry(5, 0), entry(6, 1))).isEqualTo(AppendResult.SUCCESS);
  }

  private AppendResult append(
      String leader, long term, long commit, LogEntryProto previous, LogEntryProto... entries)
      throws IOException {
    var request = follower.request(leader, term, commit, previous, entries);
    return follower.send(AckReportingLeaderState.proven(request)).getResult();
  }
}
