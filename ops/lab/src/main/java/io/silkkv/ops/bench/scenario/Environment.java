package io.silkkv.ops.bench.scenario;

import io.silkkv.ops.bench.frame.Site;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Where systems run, and the data that they begin with. */
@FunctionalInterface
public interface Environment<S> {
  /** Starts a system and gives it its data. All that it needs ends with the site. */
  S start(Site site, String system) throws IOException, InterruptedException;

  /** The directory on whose disk a temporary site must lie; null for any. */
  default @Nullable Path disk() {
    return null;
  }
}
