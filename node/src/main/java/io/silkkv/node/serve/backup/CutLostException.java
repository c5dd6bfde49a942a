package io.silkkv.node.serve.backup;

/** A cut cannot go on at this node. A new one may. */
final class CutLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  CutLostException(String message) {
    super(message);
  }
}
