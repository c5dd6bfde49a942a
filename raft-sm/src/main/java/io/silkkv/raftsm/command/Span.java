package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;

/**
 * The first and the last key of one part of a transaction. They lay in one shard when the attempt
 * began. Steps find a part by these keys, whatever has split or merged since.
 */
public record Span(Slice first, Slice last) {
  public Span {
    if (first.isEmpty() || first.compareTo(last) > 0) {
      throw new IllegalArgumentException("no part spans these keys");
    }
  }

  /** The same with bytes of its own. */
  public Span copy() {
    Slice own = first.copy();
    return new Span(own, first.equals(last) ? own : last.copy());
  }
}
