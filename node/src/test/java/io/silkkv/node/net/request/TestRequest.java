package io.silkkv.node.net.request;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A request of a test, with a name. */
final class TestRequest extends QueuedRequest {
  final String name;
  private final long bytes;
  private final Supplier<Next> work;
  volatile @Nullable String refusal;
  volatile boolean stopped;
  @Nullable String connection;

  TestRequest(String name, long arrivalNanos, long bytes, Supplier<Next> work) {
    super(arrivalNanos);
    this.name = name;
    this.bytes = bytes;
    this.work = work;
  }

  static TestRequest of(String name, long arrivalNanos) {
    return new TestRequest(name, arrivalNanos, 1, () -> Next.DONE);
  }

  @Override
  protected long bytes() {
    return bytes;
  }

  @Override
  protected @Nullable Object connection() {
    return connection;
  }

  @Override
  protected Next run() {
    return work.get();
  }

  @Override
  protected void refused(String why) {
    refusal = why;
  }

  @Override
  protected void stopped() {
    stopped = true;
  }

  @Override
  public String toString() {
    return name;
  }
}
