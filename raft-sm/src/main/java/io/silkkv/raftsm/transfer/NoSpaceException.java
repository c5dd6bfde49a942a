package io.silkkv.raftsm.transfer;

/** This node's disk has no space for a checkpoint; nothing of it was kept. */
public final class NoSpaceException extends TransferException {
  private static final long serialVersionUID = 1L;

  private final long missingBytes;

  NoSpaceException(long missingBytes, String message) {
    super(message, null);
    this.missingBytes = missingBytes;
  }

  /** How much more space it needs, at least. */
  public long missingBytes() {
    return missingBytes;
  }
}
