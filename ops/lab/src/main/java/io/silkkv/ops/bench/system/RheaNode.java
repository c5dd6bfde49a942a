package io.silkkv.ops.bench.system;

import com.alipay.sofa.jraft.rhea.RegionEngine;
import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.storage.RocksRawKVStore;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.WorkerLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;

/** The worker that is one server of RheaKV. */
public final class RheaNode {
  /** The usual {@code bytes_per_sync} of 1 MiB, scaled down for disks a tenth as fast. */
  private static final long SYNC_BYTES = 128 << 10;

  /** The worker as its parent calls it. */
  public interface Calls {
    /** Whether it leads all regions. */
    boolean leads() throws IOException, InterruptedException;

    /** Begins to hand the regions that it leads to the server at this {@code host:port}. */
    void transferTo(String address) throws IOException, InterruptedException;

    /** Stops the store, as an application does before it ends. */
    void shutDown() throws IOException, InterruptedException;
  }

  private final DefaultRheaKVStore store = new DefaultRheaKVStore();

  /**
   * @param members host:port of all servers, this one included
   * @param splitAt first keys of all regions but the first
   */
  public RheaNode(
      WorkerLoop.Parent parent,
      Path dir,
      String address,
      List<String> members,
      List<String> splitAt,
      ClusterSystem.Scale scale,
      String listenHost) {
    System.setProperty(RheaLoopbackRpc.HOST_PROPERTY, listenHost);
    fit(scale);

    RheaKVStoreOptions options = RheaOptions.server(dir, address, members, splitAt);
    if (!store.init(options)) {
      throw new OpsException(
          ExitCode.FAULT,
          "RheaKV did not start in "
              + dir
              + " at "
              + address
              + "; why is in its log (keep it with --dir)");
    }
    parent.note("RheaKV listens at %s", address);
  }

  public boolean leads() {
    return store.getStoreEngine().getAllRegionEngines().stream().allMatch(RegionEngine::isLeader);
  }

  public void transferTo(String address) {
    for (RegionEngine region : store.getStoreEngine().getAllRegionEngines()) {
      if (region.isLeader()) {
        boolean _ = region.transferLeadershipTo(RheaOptions.endpoint(address));
      }
    }
  }

  public void shutDown() {
    store.shutdown();
  }

  /**
   * The log and the store each have a RocksDB. Their levels and files shrink with the memtable,
   * because all regions share them: a full node has one deep tree, and not many shallow ones.
   */
  private static void fit(ClusterSystem.Scale scale) {
    RocksDB.loadLibrary();
    if (scale.memtableBytes() == 0) {
      return;
    }
    for (Class<?> user : List.of(RocksDBLogStorage.class, RocksRawKVStore.class)) {
      ColumnFamilyOptions family =
          StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions()
              .setWriteBufferSize(scale.memtableBytes())
              .setMaxBytesForLevelBase(4 * scale.memtableBytes())
              .setTargetFileSizeBase(scale.memtableBytes());
      if (scale.smallDisk()) {
        // By default the top levels are not compressed, and the log's files move down as they are.
        family.setCompressionPerLevel(
            Collections.nCopies(family.numLevels(), CompressionType.LZ4_COMPRESSION));
      }
      StorageOptionsFactory.registerRocksDBColumnFamilyOptions(user, family);
    }
    DBOptions log = syncingInPieces();
    if (scale.smallDisk()) {
      // An idle column family keeps up to 1 GiB of each region's WAL, a second copy of its log.
      log.setMaxTotalWalSize(4 * scale.memtableBytes());
    }
    StorageOptionsFactory.registerRocksDBOptions(RocksDBLogStorage.class, log);
    StorageOptionsFactory.registerRocksDBOptions(RocksRawKVStore.class, syncingInPieces());
  }

  /**
   * By default a whole SST file reaches the volume at once, and the fsync of the Raft log waits
   * behind it.
   */
  private static DBOptions syncingInPieces() {
    return StorageOptionsFactory.getDefaultRocksDBOptions()
        .setWritableFileMaxBufferSize(SYNC_BYTES)
        .setBytesPerSync(SYNC_BYTES)
        .setStrictBytesPerSync(true);
  }
}
