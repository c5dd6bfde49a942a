package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvEntry;
import io.silkkv.ops.base.OpsException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoadStateTest {
  @TempDir private Path dir;
  private Path file;

  @BeforeEach
  void writeLoadFile() throws IOException {
    file = dir.resolve("data.tsv");
    Files.writeString(file, "a\t1\nb\t2\nc\t3\n");
  }

  private LoadState state() throws IOException {
    try (LoadReader reader = reader(Files.readString(file))) {
      return new LoadState(
          "cluster-1", new BulkLoader.Totals(1, 1, 0, reader.next().fingerprint(0)));
    }
  }

  private static LoadReader reader(String text) throws IOException {
    return new LoadReader(new ByteArrayInputStream(text.getBytes(UTF_8)), LoadFormat.TSV);
  }

  @Test
  void whatWasWrittenIsReadBack() throws IOException {
    state().write(file);
    assertThat(LoadState.read(file, "cluster-1")).contains(state());
  }

  @Test
  void withoutAStateFileALoadStartsAtTheBeginning() throws IOException {
    assertThat(LoadState.read(file, "cluster-1")).isEmpty();
  }

  @Test
  void theStateOfAnotherClusterIsRefused() throws IOException {
    state().write(file);
    assertThatThrownBy(() -> LoadState.read(file, "cluster-2"))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("is about cluster cluster-1, but this is cluster cluster-2")
        .hasMessageContaining("--restart");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a\t2\n", "a1\t\n", "a 1\n", "b\t2\na\t1\n"})
  void anotherContentIsNoticed(String text) throws IOException {
    assertThat(state().fits(reader(text))).isFalse();
  }

  @Test
  void anUnreadableStateFileIsRefused() throws IOException {
    Files.writeString(LoadState.fileFor(file), "format=2\ncluster=c\n");
    assertThatThrownBy(() -> LoadState.read(file, "cluster-1"))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("lines is missing");
  }

  @Test
  void aLoadThatGoesOnReadsOnlyWhatItHadStored() throws Exception {
    assertThat(state().fits(reader(Files.readString(file)))).isTrue();
    List<String> calls =
        goOn(1, key -> completedFuture(Optional.of(new KvEntry(key, "1".getBytes(UTF_8), 7))));
    assertThat(calls).containsExactly("get a", "put b", "put c");
  }

  @Test
  void aUserWhoMayOnlyWriteStoresEverythingAgain() throws Exception {
    assertThat(goOn(2, _ -> CompletableFuture.failedFuture(new IOException("denied"))))
        .containsExactly("get a", "put a", "put b", "put c");
  }

  /** The calls of a load whose predecessor had stored so many records. */
  private List<String> goOn(
      long stored, Function<byte[], CompletableFuture<Optional<KvEntry>>> cluster)
      throws Exception {
    List<String> calls = new ArrayList<>();
    RecordSink sink =
        new ResumedSink(
            (key, _, _) -> {
              calls.add("put " + new String(key, UTF_8));
              return completedFuture(null);
            },
            key -> {
              calls.add("get " + new String(key, UTF_8));
              return cluster.apply(key);
            },
            stored);
    var options = new BulkLoader.Options(4, 1 << 20, false);
    BulkLoader.Totals totals =
        new BulkLoader(reader(Files.readString(file)), sink, options, bad -> {}).run();
    assertThat(totals.loaded()).isEqualTo(3);
    assertThat(new LoadState("cluster-1", totals).fits(reader(Files.readString(file)))).isTrue();
    return calls;
  }
}
