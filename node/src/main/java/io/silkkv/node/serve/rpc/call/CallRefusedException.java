package io.silkkv.node.serve.rpc.call;

import io.silkkv.v1.ErrorDetail;

/** Stops a read in the middle; its call is answered with the error. */
public final class CallRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ErrorDetail error;

  public CallRefusedException(ErrorDetail error) {
    super(error.getMessage(), null, false, false);
    this.error = error;
  }

  public ErrorDetail error() {
    return error;
  }
}
