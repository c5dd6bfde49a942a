package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.v1.ImageVotes;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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

  /** The committed writes of an image, in order. All images must have been counted. */
  public List<ImageVotes.Write> committed(ImageVotes image) {
    return image.getVotesList().stream()
        .filter(this::isCommitted)
        .flatMap(vote -> vote.getWritesList().stream())
        .toList();
  }

  private boolean isCommitted(ImageVotes.Vote vote) {
    BitSet yes = parts.get(vote.getAttempt());
    return yes != null && yes.nextClearBit(0) >= vote.getPartCount();
  }
}
