package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.router.Arithmetic;
import io.silkkv.v1.ImageVotes;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Counts the votes of all images of a backup, and so decides the transactions that were under way
 * at its cut. Keeps no writes. Not thread-safe.
 */
public final class VoteTally {
  /** By attempt, one bit for each part that has voted yes. */
  private final Map<ByteString, BitSet> parts = new HashMap<>();

  /** Counts the votes of one image. */
  public void count(ImageVotes image) {
    for (ImageVotes.Vote vote : image.getVotesList()) {
      BitSet yes = parts.computeIfAbsent(vote.getAttempt(), attempt -> new BitSet());
      yes.or(BitSet.valueOf(new long[] {vote.getParts()}));
      vote.getFurtherPartsList().forEach(yes::set);
      if (vote.getCommitted()) {
        yes.set(0, vote.getPartCount());
      }
    }
  }

  /**
   * The committed writes of an image, in order, as puts and deletes. All images must have been
   * counted.
   */
  public List<ImageVotes.Write> committed(ImageVotes image) {
    Map<ByteString, Long> numbers = new HashMap<>();
    return image.getVotesList().stream()
        .filter(this::isCommitted)
        .flatMap(vote -> vote.getWritesList().stream())
        .map(write -> calculated(write, numbers))
        .toList();
  }

  /**
   * @param numbers what the earlier changes that commute have left of their keys
   */
  private static ImageVotes.Write calculated(
      ImageVotes.Write write, Map<ByteString, Long> numbers) {
    Arithmetic change =
        switch (write.getChangeCase()) {
          case ADD -> Arithmetic.adding(write.getAdd());
          case MAX -> new Arithmetic(Arithmetic.Operator.MAX, write.getMax());
          case MIN -> new Arithmetic(Arithmetic.Operator.MIN, write.getMin());
          case CHANGE_NOT_SET -> null;
        };
    if (change == null) {
      return write;
    }
    Long earlier = numbers.get(write.getKey());
    long number =
        change.apply(
            earlier == null
                ? Arithmetic.number(write.getValue().toStringUtf8())
                : OptionalLong.of(earlier));
    numbers.put(write.getKey(), number);
    return write.toBuilder()
        .clearChange()
        .setValue(ByteString.copyFromUtf8(Long.toString(number)))
        .build();
  }

  private boolean isCommitted(ImageVotes.Vote vote) {
    BitSet yes = parts.get(vote.getAttempt());
    return yes != null && yes.nextClearBit(0) >= vote.getPartCount();
  }
}
