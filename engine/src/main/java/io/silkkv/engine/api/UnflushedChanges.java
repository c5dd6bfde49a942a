package io.silkkv.engine.api;

/**
 * What a key range of an engine holds beyond the durable state. Valid until that engine's next
 * write, rotation or close.
 */
public interface UnflushedChanges {
  /** At least the memory that a copy takes. */
  long bytes();
}
