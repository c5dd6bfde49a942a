package io.silkkv.ops.backup.take;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.silkkv.engine.SteppedEngines;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.AtomicFile;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.tools.ImageReader;
import io.silkkv.node.serve.backup.VotesFile;
import io.silkkv.node.sim.SimulatedCluster;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.restore.VoteTally;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.v1.ExportImageResponse;
import io.silkkv.v1.ImageVotes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Takes backups of a simulated cluster with the product's {@link Cut}, and reads them as a restore
 * does.
 */
public final class SimulatedBackups {
  private static final Duration LEASE = Duration.ofMillis(500);
  private static final Path SCRATCH = Path.of("/");

  private final SimulatedCluster cluster;
  private final Host host;
  private final ReplicaSelector sources = new ReplicaSelector(List.of());
  private final MemFileSystem files = new MemFileSystem();
  private final ImageReader reader = SteppedEngines.imageReader(files, SCRATCH);
  private boolean busy;

  public SimulatedBackups(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.host = new Host(cluster.world, "backup", 1);
  }

  /**
   * Makes one attempt, unless one is under way.
   *
   * @param taken gets all keys and values, if it succeeds
   */
  public void take(Consumer<Map<String, String>> taken) {
    if (!busy) {
      busy = true;
      host.runBlocking(() -> attempt(taken));
      busy = false;
    }
  }

  private void attempt(Consumer<Map<String, String>> taken) {
    ClusterMap map = new ClusterMap(cluster.map(), cluster.leaders());
    try (Cut cut =
        new Cut(host.newId(), node -> cluster.connect(host, node.address()), map, sources)) {
      if (cut.make(LEASE, LEASE.dividedBy(2))) {
        taken.accept(restore(cut));
      }
    } catch (CutFailedException e) {
      cluster.world.note("a backup fails: " + e.kind());
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private Map<String, String> restore(Cut cut) throws IOException, InterruptedException {
    Map<String, String> values = new HashMap<>();
    List<ImageVotes> votes = new ArrayList<>();
    for (var source : cut.pinned().entrySet()) {
      for (Shard shard : source.getValue()) {
        ExportImageResponse image = source.getKey().export(shard.shardId()).await();
        Map<String, byte[]> copies = copy(source.getKey(), shard.shardId(), image);
        if (copies.containsKey(VotesFile.NAME)) {
          votes.add(ImageVotes.parseFrom(copies.remove(VotesFile.NAME)));
        }
        ByteString end = Objects.requireNonNullElse(shard.end(), Limits.BEHIND_ALL_KEYS);
        reader.scan(
            new Copied(copies, files),
            image.getSequence(),
            Slice.wrap(shard.start().toByteArray()),
            Slice.wrap(end.toByteArray()),
            (key, value) -> values.put(key.toUtf8(), value.toUtf8()));
      }
    }
    VoteTally ballot = new VoteTally();
    votes.forEach(ballot::count);
    votes.stream()
        .flatMap(image -> ballot.committed(image).stream())
        .forEach(write -> apply(write, values));
    cluster.world.note("a backup has " + values.size() + " keys");
    return values;
  }

  private static void apply(ImageVotes.Write write, Map<String, String> values) {
    if (write.hasValue()) {
      values.put(write.getKey().toStringUtf8(), write.getValue().toStringUtf8());
    } else if (write.getEnd().isEmpty()) {
      values.remove(write.getKey().toStringUtf8());
    } else {
      values
          .keySet()
          .removeIf(key ->
              KeyOrder.inRange(ByteString.copyFromUtf8(key), write.getKey(), write.getEnd()));
    }
  }

  private static Map<String, byte[]> copy(CutNode node, long shardId, ExportImageResponse image)
      throws InterruptedException {
    Map<String, byte[]> copies = new TreeMap<>();
    for (var file : image.getFilesList()) {
      String digest = node.digest(shardId, file.getName()).await().getSha256();
      byte[] bytes =
          node.read(shardId, file.getName(), 0, (int) file.getSize())
              .await()
              .getData()
              .toByteArray();
      if (!Hashing.sha256().hashBytes(bytes).toString().equals(digest)) {
        throw new CutFailedException(
            CutFailedException.Kind.DAMAGED, file.getName() + " has changed");
      }
      copies.put(file.getName(), bytes);
    }
    return copies;
  }

  private record Copied(Map<String, byte[]> copies, FileSystem files) implements ImageReader.Image {
    @Override
    public List<String> names() {
      return List.copyOf(copies.keySet());
    }

    @Override
    public void fetch(String name, Path target) throws IOException {
      new AtomicFile(files, target).write(copies.get(name));
    }
  }
}
