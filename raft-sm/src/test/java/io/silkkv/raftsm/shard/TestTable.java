package io.silkkv.raftsm.shard;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.ingest.TableBuilder;
import io.silkkv.engine.ingest.TableSummary;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.router.Limits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;

/** A built table in memory. */
public record TestTable(UUID id, TableSummary summary, Slice bytes) {
  /** Ascending keys that all have one value. */
  public static TestTable of(long id, String value, String... keys) throws IOException {
    MemFileSystem files = new MemFileSystem();
    Path file = Path.of("/table");
    TableSummary summary;
    try (TableBuilder builder = new TableBuilder(files, file)) {
      for (String key : keys) {
        builder.add(Slice.utf8(key), Slice.utf8(value));
      }
      summary = builder.finish();
    }
    byte[] bytes = new byte[(int) summary.bytes()];
    try (ReadableFile in = files.open(file)) {
      in.read(0, ByteBuffer.wrap(bytes), IoClass.TRANSFER);
    }
    return new TestTable(new UUID(7, id), summary, Slice.wrap(bytes));
  }

  public void stage(StagedTables staged) throws IOException {
    try (StagedTables.Upload upload = staged.begin(id, summary, Limits.DEFAULT)) {
      upload.write(bytes.toByteBuffer());
      upload.finish();
    }
  }

  public Ingest ingest() {
    return new Ingest(id, summary, null, 0);
  }
}
