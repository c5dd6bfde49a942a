package io.silkkv.ops.restore;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.ImageVotes;
import org.junit.jupiter.api.Test;

/** Changes that commute, while a backup's images are taken. */
class VoteTallyTest {
  private static ImageVotes.Write.Builder of(String key, String stored) {
    return ImageVotes.Write.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(stored));
  }

  /** The first of two parts. */
  private static ImageVotes.Vote.Builder vote(
      String attempt, boolean committed, ImageVotes.Write.Builder write) {
    return ImageVotes.Vote.newBuilder()
        .setAttempt(copyFromUtf8(attempt))
        .setPartCount(2)
        .setParts(1)
        .setCommitted(committed)
        .addWrites(write);
  }

  @Test
  void aKeyGetsAllCommittedChangesAndNoOther() {
    ImageVotes image =
        ImageVotes.newBuilder()
            .addVotes(vote("a", true, of("sum", "100").setAdd(1)))
            .addVotes(vote("b", false, of("sum", "100").setAdd(20)))
            .addVotes(vote("c", true, of("sum", "100").setAdd(-300)))
            .addVotes(vote("d", true, of("latest", "").setMax(-7)))
            .addVotes(vote("e", true, of("latest", "").setMax(-9)))
            .build();
    VoteTally tally = new VoteTally();
    tally.count(image);

    assertThat(tally.committed(image))
        .map(write -> write.getKey().toStringUtf8() + "=" + write.getValue().toStringUtf8())
        .containsExactly("sum=101", "sum=-199", "latest=-7", "latest=-7");
  }
}
