package io.silkkv.ops.ingest;

import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.file.Path;

/** Skips fsyncs: a table lives here for seconds, and need never reach the disk. */
final class ScratchFiles extends ForwardingFileSystem {
  ScratchFiles() {
    super(new LocalFileSystem(new IoCounters()));
  }

  @Override
  public WritableFile create(Path file, IoClass why) throws IOException {
    return new ForwardingWritableFile(super.create(file, why)) {
      @Override
      public void sync() {}
    };
  }
}
