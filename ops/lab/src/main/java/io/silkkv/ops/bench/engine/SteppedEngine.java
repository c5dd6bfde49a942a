package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.Progress;
import io.silkkv.ops.bench.scenario.Environment;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.scenario.Step;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A system that {@code bench speed} or {@code bench space} takes through {@link EngineSteps}. */
record SteppedEngine(String name, EngineSteps steps, Site site) {
  static final String OURS = "silkkv-none";
  static final String THEIRS = "rocksdb";

  /**
   * Both systems, each in one process for the whole run. They take turns, so both are warm, and
   * what disturbs the machine for a minute disturbs both.
   *
   * @param disk null for the directory of temporary files
   * @param largest settings with the largest memory that a system will be opened with
   */
  static <R> Scenario<SteppedEngine, R> scenario(
      @Nullable Path disk, EngineSettings largest, List<Step<SteppedEngine, R>> steps) {
    Environment<SteppedEngine> environment =
        new Environment<>() {
          @Override
          public SteppedEngine start(Site site, String name)
              throws IOException, InterruptedException {
            Worker.Launch launch =
                EngineSystems.launch(site.bench(), largest.cacheBytes(), Progress.Listener.none());
            return new SteppedEngine(
                name, site.worker(launch, Steps.class, name).as(EngineSteps.class), site);
          }

          @Override
          public @Nullable Path disk() {
            return disk;
          }
        };
    return Scenario.of(List.of(OURS, THEIRS), environment, steps);
  }

  /** Where its files lie. */
  Path files() {
    return site.directory().resolve("engine");
  }

  /** Closes the engine, and deletes its files. */
  void clear() throws IOException, InterruptedException {
    steps.close();
    LocalCluster.deleteTree(files());
  }
}
