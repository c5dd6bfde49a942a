package io.silkkv.engine;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.tools.ImageReader;
import io.silkkv.engine.volume.VolumeSpace;
import io.silkkv.engine.volume.Volumes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/** Lets a simulation use engines without their threads and without the local disk. */
public final class SteppedEngines {
  private SteppedEngines() {}

  public static void tick(EngineResources resources) {
    resources.ticker().tick();
  }

  /** The caller runs {@link Volumes#move}. */
  public static Volumes spread(
      EngineResources resources,
      Path root,
      Supplier<VolumeSpace> rootSpace,
      List<SeveralVolumes.Disk> others,
      Volumes.Options options)
      throws IOException {
    return SeveralVolumes.open(resources, root, rootSpace, others, IoPolicy.none(), options);
  }

  public static ImageReader imageReader(FileSystem files, Path scratch) {
    return new ImageReader(files, scratch);
  }
}
