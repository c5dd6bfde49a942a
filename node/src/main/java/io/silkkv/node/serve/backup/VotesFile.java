package io.silkkv.node.serve.backup;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.v1.ImageVotes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/** The file of an image that holds its {@link ImageVotes}. */
public final class VotesFile {
  public static final String NAME = "VOTES";

  private VotesFile() {}

  /**
   * What it says of a shard's intents. The view that was pinned with them has their touched values.
   */
  public static ImageVotes of(List<Intent> intents, ReadView view) {
    ImageVotes.Builder votes = ImageVotes.newBuilder();
    for (Intent intent : intents) {
      Set<Integer> parts = intent.parts().keySet();
      votes
          .addVotesBuilder()
          .setAttempt(name(intent.attempt()))
          .setPartCount(intent.partCount())
          .setParts(
              parts.stream().filter(part -> part < Long.SIZE).mapToLong(part -> 1L << part).sum())
          .addAllFurtherParts(parts.stream().filter(part -> part >= Long.SIZE).toList())
          .setCommitted(intent.committed())
          .addAllWrites(intent.mutations(view::stored).stream().map(VotesFile::write).toList());
    }
    return votes.build();
  }

  private static ByteString name(TransactionAttempt attempt) {
    ByteBuffer name = ByteBuffer.allocate(3 * Long.BYTES);
    name.putLong(attempt.coordinator()).putLong(attempt.number()).putLong(attempt.nonce());
    return ByteString.copyFrom(name.flip());
  }

  private static ImageVotes.Write write(WriteBatch.Mutation mutation) {
    ImageVotes.Write.Builder write =
        ImageVotes.Write.newBuilder().setKey(ByteString.copyFrom(mutation.key().toByteBuffer()));
    if (mutation instanceof WriteBatch.Put put) {
      write.setValue(ByteString.copyFrom(put.value().toByteBuffer())).setExpiresAt(put.expiresAt());
    } else if (mutation instanceof WriteBatch.DeleteRange range) {
      write.setEnd(ByteString.copyFrom(range.end().toByteBuffer()));
    }
    return write.build();
  }
}
