package io.silkkv.ops.bench.load;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A system under test whose calls block until they are done: an engine in this process. Called by
 * many threads at once. A call that throws has an unknown outcome: the write may or may not happen,
 * now or later.
 */
public interface LoadTarget extends AutoCloseable {
  void put(byte[] key, byte[] value) throws Exception;

  byte @Nullable [] get(byte[] key) throws Exception;

  @Override
  void close() throws IOException;
}
