package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.v1.ImageVotes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the votes of all images of a backup, and so decides the transactions that were under way
 * at its cut. Keeps no writes. Not thread-safe.
 */
public final class Ballot {
  /** By attempt, one bit for each part that has voted yes. */
  private final Map<ByteString, Long> parts = new HashMap<>();

  /** Counts the votes of one image. */
  public void count(ImageVotes image) {
    for (ImageVotes.Vote vote : image.getVotesList()) {
      long yes = vote.getCommitted() ? allParts(vote) : vote.getParts();
      parts.merge(vote.getAttempt(), yes, (some, others) -> some | others);
    }
  }

  /** The committed writes of an image, in order. All images must have been counted. */
  public List<ImageVotes.Write> committed(ImageVotes image) {
    return image.getVotesList().stream()
        .filter(vote -> parts.getOrDefault(vote.getAttempt(), 0L) == allParts(vote))
        .flatMap(vote -> vote.getWritesList().stream())
        .toList();
  }

  private static long allParts(ImageVotes.Vote vote) {
    return -1L >>> (Long.SIZE - vote.getPartCount());
  }
}
