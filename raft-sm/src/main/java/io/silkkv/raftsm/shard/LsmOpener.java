package io.silkkv.raftsm.shard;

import io.silkkv.engine.EngineMerge;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.LsmEngine;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.rebuild.Rebuilder;
import io.silkkv.engine.tools.EngineInspector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Opens the engines of a node, which share its resources.
 *
 * @param settings of all of them
 * @param metaShard directory of the cluster's own metadata, which is changed by comparing versions
 *     of keys, whatever users' shards keep
 */
public record LsmOpener(EngineSettings settings, EngineResources resources, Path metaShard)
    implements EngineOpener, EngineMerger {
  @Override
  public StorageEngine open(Path directory, EngineListener listener) {
    return LsmEngine.open(
        directory,
        directory.startsWith(metaShard) ? settings::nowKeepingVersions : settings::now,
        resources,
        listener);
  }

  @Override
  public void merge(
      List<EngineMerge.Part> parts, Path target, LogPosition position, byte[] attachment)
      throws IOException {
    EngineMerge.write(resources, settings.now(), parts, target, position, attachment);
  }

  @Override
  public void verify(Path directory) throws IOException {
    List<EngineInspector.Problem> problems =
        new EngineInspector(resources.files()).verify(directory, progress -> {});
    if (!problems.isEmpty()) {
      EngineInspector.Problem first = problems.get(0);
      throw new CorruptionException(
          directory.resolve(first.file()).toString(), -1, first.message());
    }
  }

  @Override
  public Rebuilder rebuilder() {
    return EngineMerge.rebuilder(resources, settings.now());
  }
}
