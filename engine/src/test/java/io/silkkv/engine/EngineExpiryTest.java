package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.MemFileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(ints = {0, 1})
class EngineExpiryTest {
  private static final Slice A = Slice.utf8("a");
  private static final Slice B = Slice.utf8("b");
  private static final Slice VALUE = Slice.utf8("value");

  private final MemFileSystem files = new MemFileSystem();
  private final EngineResources resources =
      EngineResources.create(files, 8L << 20, 1L << 20, System::nanoTime, 1);
  private final EngineOptions options;
  private final StorageEngine engine;

  EngineExpiryTest(int blobMinBytes) {
    options =
        EngineOptions.DEFAULTS.toBuilder().set(EngineOption.BLOB_MIN_BYTES, blobMinBytes).build();
    engine = open("/engine");
  }

  private record Deaf() implements EngineListener {
    @Override
    public void flushWanted() {}

    @Override
    public void flushed(LogPosition position) {}

    @Override
    public void failed(EngineException cause) {}
  }

  private StorageEngine open(String directory) {
    return LsmEngine.open(Path.of(directory), options, resources, new Deaf());
  }

  private void write(WriteBatch batch) {
    LogPosition last = engine.applied();
    engine.write(batch, new LogPosition(1, last.index() + 1, last.sequence() + batch.count()));
  }

  private void flush(WriteBatch batch) {
    write(batch);
    engine.rotate(new byte[0]).join();
  }

  private static List<Slice> backward(Cursor opened) {
    List<Slice> keys = new ArrayList<>();
    try (Cursor cursor = opened) {
      for (cursor.last(); cursor.valid(); cursor.prev()) {
        assertThat(cursor.value()).isEqualTo(VALUE);
        keys.add(cursor.key().copy());
      }
    }
    return keys;
  }

  @AfterEach
  void close() {
    engine.close();
    resources.close();
  }

  @Test
  void anExpiredKeyHidesItsOlderValueButStaysInAnOpenView() {
    flush(new WriteBatch().put(A, VALUE).put(B, VALUE));
    flush(new WriteBatch().add(new WriteBatch.Put(A, VALUE, 100)).at(100));
    try (ReadView before = engine.view()) {
      write(new WriteBatch().at(101));

      assertThat(engine.get(A)).isNull();
      assertThat(engine.probe(A)).isInstanceOf(Probe.Absent.class);
      assertThat(engine.stored(A)).isEqualTo(new VersionedValue(VALUE, 3, 100));
      assertThat(backward(before.cursor(null, null))).containsExactly(B, A);
    }
    try (ReadView after = engine.view()) {
      assertThat(backward(after.cursor(null, null))).containsExactly(B);
      assertThat(backward(after.expiring(Slice.EMPTY))).containsExactly(A);
    }
  }

  @Test
  void aMergeMovesTtlsToTheNewClock() {
    flush(new WriteBatch().add(new WriteBatch.Put(A, VALUE, 100)).put(B, VALUE));
    Path copy = Path.of("/copy");
    LogPosition position = engine.checkpoint(copy);
    var part = new EngineMerge.Part(copy, Slice.EMPTY, Slice.utf8("z"), 5_000);
    EngineMerge.write(
        resources,
        EngineOptions.DEFAULTS,
        List.of(part),
        Path.of("/merged"),
        position,
        new byte[0]);

    try (StorageEngine merged = open("/merged")) {
      merged.startClock(5_100);
      assertThat(merged.get(A)).isEqualTo(new VersionedValue(VALUE, 1, 5_100));
      assertThat(merged.get(B)).isEqualTo(new VersionedValue(VALUE, 2));
    }
  }
}
