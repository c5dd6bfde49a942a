package io.silkkv.raftsm.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CheckpointDownloadTest {
  private static final Position POSITION = new Position(4, 20);
  private static final Path INCOMING = Path.of("/data/shards/7/incoming");

  private final MemFileSystem files = new MemFileSystem();
  private final List<String> fatals = new ArrayList<>();
  private final ArrayDeque<Runnable> afterTheLimit = new ArrayDeque<>();
  private final EngineResources resources =
      EngineResources.create(files, 8L << 20, 1L << 20, System::nanoTime, 1);
  private final ShardStores stores = new ShardStores(Stores.setup(files, Stores.lsm(resources)));
  private final PlayedPeers peers = new PlayedPeers(resources);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private CheckpointDownload download;

  @BeforeEach
  void start() throws IOException {
    download =
        new CheckpointDownload(
            7,
            new GroupFetch(Stores.solo(files, stores, 7), peers, source -> false),
            (what, cause) -> fatals.add(what),
            () -> true,
            threads,
            delay -> afterTheLimit::add);
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    stores.close();
    resources.close();
  }

  @Test
  void aReadyCheckpointOutlastsItsLeader() {
    assertThat(readyFrom("n2")).contains(POSITION);

    download.leaderIs("n3");
    passTheLimit();

    assertThat(download.received()).isEqualTo(POSITION);
    assertThat(fatals).isEmpty();
  }

  @Test
  void whatNoLeaderAsksForTakesNoSpace() throws IOException {
    files.createDirectories(INCOMING);
    download.leaderIs("n3");
    assertThat(files.exists(INCOMING)).isTrue();

    passTheLimit();

    assertThat(files.exists(INCOMING)).isFalse();
  }

  @Test
  void whatTheNextLeaderAsksForIsNotDeleted() throws IOException {
    CompletableFuture<Void> copied = new CompletableFuture<>();
    peers.endCopiesWith(copied);
    var givenUp = download.start("n2", 10, false);
    peers.give(POSITION.term(), POSITION.index());
    await().until(() -> peers.copies() == 1);
    download.leaderIs("n3");
    assertThat(givenUp).isCompletedExceptionally();
    passTheLimit();
    assertThat(files.exists(INCOMING)).isTrue();

    copied.complete(null);
    assertThat(readyFrom("n3")).contains(POSITION);
    assertThat(peers.copies()).isEqualTo(1);
  }

  private void passTheLimit() {
    while (!afterTheLimit.isEmpty()) {
      afterTheLimit.remove().run();
    }
  }

  private Optional<Position> readyFrom(String leader) {
    var answer = download.start(leader, 10, false);
    assertThat(answer).isNotDone();
    peers.give(POSITION.term(), POSITION.index());
    return answer.join();
  }
}
