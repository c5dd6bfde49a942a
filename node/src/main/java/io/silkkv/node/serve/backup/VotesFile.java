package io.silkkv.node.serve.backup;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.PreparedWrite;
import io.silkkv.router.Arithmetic;
import io.silkkv.v1.ImageVotes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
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
          .addAllWrites(writes(intent, view));
    }
    return votes.build();
  }

  private static List<ImageVotes.Write> writes(Intent intent, ReadView view) {
    List<WriteBatch.Mutation> mutations = intent.mutations(view::stored);
    List<ImageVotes.Write> writes = new ArrayList<>();
    for (PreparedWrite prepared : intent.writes()) {
      ImageVotes.Write write = write(mutations.get(writes.size()));
      Arithmetic change = prepared.arithmetic();
      writes.add(
          change == null
              ? write
              : commuting(write, change, prepared.numberIn(view.stored(prepared.key()))));
    }
    return writes;
  }

  /** Its result depends on which of the other votes on its key commit. */
  private static ImageVotes.Write commuting(
      ImageVotes.Write put, Arithmetic change, OptionalLong number) {
    ImageVotes.Write.Builder write = put.toBuilder().clearValue();
    number.ifPresent(before -> write.setValue(ByteString.copyFromUtf8(Long.toString(before))));
    return (switch (change.operator()) {
          case ADD -> write.setAdd(change.operand());
          case MAX -> write.setMax(change.operand());
          case MIN -> write.setMin(change.operand());
        })
        .build();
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
