package io.silkkv.ops.backup.take;

/** Thrown when a cut is of no use. The next one may succeed. */
final class CutFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  enum Kind {
    /** A leader or a shard changed, or a node no longer has the cut. */
    CHANGED,
    /** The lease was too short. */
    SLOW,
    /** A node does not answer, or cannot do its part. */
    FAILED,
    /** A file is damaged. */
    DAMAGED
  }

  private final Kind kind;

  CutFailedException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  Kind kind() {
    return kind;
  }
}
