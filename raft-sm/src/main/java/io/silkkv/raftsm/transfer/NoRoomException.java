package io.silkkv.raftsm.transfer;

/** This node's disk has no room for a checkpoint; nothing of it was kept. */
public final class NoRoomException extends TransferException {
  private static final long serialVersionUID = 1L;

  private final long missingBytes;

  NoRoomException(long missingBytes, String message) {
    super(message, null);
    this.missingBytes = missingBytes;
  }

  /** How much more room it needs, at least. */
  public long missingBytes() {
    return missingBytes;
  }
}
