package io.silkkv.raftsm.ratis.transport;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.util.concurrent.atomic.AtomicInteger;

/** A harmless exception that is neither of Ratis nor of the JDK. */
public final class ForeignError extends IOException {
  /** How often one was constructed or deserialized. */
  public static final AtomicInteger MADE = new AtomicInteger();

  public ForeignError(String message) {
    super(message);
    MADE.incrementAndGet();
  }

  private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
    in.defaultReadObject();
    MADE.incrementAndGet();
  }
}
