package io.silkkv.raftsm.ratis;

import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.ratis.transport.SilkRpcType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;

/**
 * Ratis' configuration. What {@link RaftSettings} does not offer is fixed, because the rest of
 * SilkKV relies on it. "Default" is Ratis' own.
 *
 * <table>
 *   <caption>Every setting that differs from the library's default, or that must not change</caption>
 *   <tr><th>key</th><th>default</th><th>here</th><th>why</th></tr>
 *   <tr><td>raft.rpc.type</td><td>GRPC</td><td>{@link SilkRpcType}</td>
 *       <td>our own connections and appenders, and the guards</td></tr>
 *   <tr><td>raft.server.storage.dir, raft.server.removed.groups.dir</td><td>the system's temporary
 *       directory</td><td>in the data directory</td><td>log, vote and term on one file system</td></tr>
 *   <tr><td>raft.server.log.segment.size.max</td><td>32MB</td><td>segmentBytes (8 MiB)</td>
 *       <td>the log is purged, recovered and cached by segments; less with many groups, see {@link
 *       LogHeap}</td></tr>
 *   <tr><td>raft.server.log.segment.cache.num.max</td><td>6</td><td>1</td><td>heap</td></tr>
 *   <tr><td>raft.server.log.segment.cache.size.max</td><td>200MB</td><td>2 segments</td>
 *       <td>heap</td></tr>
 *   <tr><td>raft.server.log.preallocated.size</td><td>4MB</td><td>0</td>
 *       <td>zeros double the bytes written; {@link io.silkkv.raftsm.ratis.log.ZerosAhead} adds them while
 *       entries are small</td></tr>
 *   <tr><td>raft.server.log.appender.buffer.byte-limit</td><td>4MB</td><td>entryBytes (3 MiB)</td>
 *       <td>the largest entry: a value of 2 MiB, its key and its frame. A larger entry would make
 *       the leader step down, so it is refused before it gets here</td></tr>
 *   <tr><td>raft.server.log.write.buffer.size</td><td>8MB</td><td>entryBytes + 8</td>
 *       <td>direct memory per group; must hold one entry and its frame</td></tr>
 *   <tr><td>raft.server.log.queue.byte-limit, .element-limit</td><td>64MB, 4096</td>
 *       <td>4 entries of the largest size, 4096</td><td>heap per group</td></tr>
 *   <tr><td>raft.server.write.byte-limit, .element-limit</td><td>64MB, 4096</td>
 *       <td>4 entries of the largest size, 1024</td><td>heap per led group</td></tr>
 *   <tr><td>raft.server.log.force.sync.num</td><td>128</td><td>128</td><td>entries per sync; entries
 *       are batches already</td></tr>
 *   <tr><td>raft.server.log.unsafe-flush.enabled, .async-flush.enabled</td><td>false</td>
 *       <td>false</td><td>both acknowledge before the disk does</td></tr>
 *   <tr><td>raft.server.log.statemachine.data.sync</td><td>true</td><td>false</td>
 *       <td>{@link io.silkkv.raftsm.ratis.log.LogSyncHook} runs after the fsync, not before</td></tr>
 *   <tr><td>raft.server.log.log-metadata.enabled</td><td>true</td><td>false</td>
 *       <td>halves entries and syncs</td></tr>
 *   <tr><td>raft.server.log.append-entries.compose.enabled</td><td>true</td><td>false</td>
 *       <td>a follower would wait for one sync before it takes the next entries</td></tr>
 *   <tr><td>raft.server.log.read.lock.enabled</td><td>true</td><td>true</td><td>safe choice</td></tr>
 *   <tr><td>raft.server.log.corruption.policy</td><td>EXCEPTION</td><td>WARN_AND_RETURN</td>
 *       <td>a torn tail is cut off instead of failing the start</td></tr>
 *   <tr><td>raft.server.log.appender.install.snapshot.enabled</td><td>true</td><td>false</td>
 *       <td>checkpoints travel through our own service; equal on all nodes</td></tr>
 *   <tr><td>raft.server.snapshot.auto.trigger.enabled, .trigger-when-stop.enabled,
 *       .trigger-when-remove.enabled</td><td>false, true, true</td><td>false</td>
 *       <td>a flush of the engine is the only reason for a snapshot</td></tr>
 *   <tr><td>raft.server.log.purge.gap</td><td>1024</td><td>1</td>
 *       <td>{@link io.silkkv.raftsm.ratis.log.LogPurger} decides what is purged</td></tr>
 *   <tr><td>raft.server.read.option, .leader.lease.enabled, .leader.lease.timeout.ratio,
 *       .leader.heartbeat-check.enabled</td><td>DEFAULT, false, 0.9, true</td>
 *       <td>LINEARIZABLE, true, leaseRatio (0.8), true</td><td>the library's own reads are not used;
 *       should they ever be, they must not be stale</td></tr>
 *   <tr><td>raft.server.read.timeout</td><td>10s</td><td>readTimeout (5 s)</td><td></td></tr>
 *   <tr><td>raft.server.rpc.timeout.min, .max</td><td>150ms, 300ms</td>
 *       <td>electionTimeoutMin, electionTimeoutMax (1 s, 2 s)</td>
 *       <td>heartbeat load, pauses of the JVM</td></tr>
 *   <tr><td>raft.server.rpc.slowness.timeout, raft.server.notification.no-leader.timeout</td>
 *       <td>60s</td><td>30 s</td><td>earlier alerts</td></tr>
 *   <tr><td>raft.server.leaderelection.pre-vote</td><td>true</td><td>true</td>
 *       <td>the read lease relies on it</td></tr>
 *   <tr><td>raft.server.leaderelection.leader.step-down.wait-time</td><td>10s</td><td>5 s</td>
 *       <td>also how long an ex-leader may not become a candidate</td></tr>
 *   <tr><td>raft.server.close.threshold</td><td>60s</td><td>300 s</td>
 *       <td>the library closes itself after a longer pause of the JVM</td></tr>
 *   <tr><td>raft.server.retrycache.expirytime</td><td>60s</td><td>1 s</td>
 *       <td>heap, most of all while a log is replayed; exactly-once is the session table's job</td></tr>
 *   <tr><td>raft.server.watch.element-limit</td><td>65536</td><td>4096</td><td>unused</td></tr>
 *   <tr><td>raft.server.threadpool.proxy.cached, .size</td><td>true, 0</td><td>false, 4</td>
 *       <td>bounds how many groups start at once</td></tr>
 * </table>
 */
record RatisProperties(RaftSettings settings) {
  /** Frame of an entry in the library's write buffer. */
  private static final int ENTRY_FRAME_BYTES = 8;

  /** The library's properties for a node. */
  RaftProperties of(Path raftDirectory, Path removedDirectory) {
    RaftProperties properties = new RaftProperties();
    properties.set(RaftServerConfigKeys.STORAGE_DIR_KEY, raftDirectory.toString());
    properties.set(RaftServerConfigKeys.REMOVED_GROUPS_DIR_KEY, removedDirectory.toString());
    properties.set(RaftConfigKeys.Rpc.TYPE_KEY, SilkRpcType.class.getName());
    chosen().forEach(properties::set);
    return properties;
  }

  /** Everything of the table but what depends on the node. */
  Map<String, String> chosen() {
    Map<String, String> all = new LinkedHashMap<>();
    addLog(all);
    addSnapshots(all);
    addReadsAndElections(all);
    return all;
  }

  private void addLog(Map<String, String> to) {
    String fewEntries = Long.toString((long) RaftSettings.QUEUED_ENTRIES * settings.entryBytes());
    to.put(
        RaftServerConfigKeys.Log.SEGMENT_SIZE_MAX_KEY, Integer.toString(settings.segmentBytes()));
    to.put(RaftServerConfigKeys.Log.SEGMENT_CACHE_NUM_MAX_KEY, "1");
    to.put(
        RaftServerConfigKeys.Log.SEGMENT_CACHE_SIZE_MAX_KEY,
        Long.toString(2L * settings.segmentBytes()));
    to.put(RaftServerConfigKeys.Log.PREALLOCATED_SIZE_KEY, "0");
    to.put(
        RaftServerConfigKeys.Log.Appender.BUFFER_BYTE_LIMIT_KEY,
        Integer.toString(settings.entryBytes()));
    to.put(
        RaftServerConfigKeys.Log.WRITE_BUFFER_SIZE_KEY,
        Integer.toString(settings.entryBytes() + ENTRY_FRAME_BYTES));
    to.put(RaftServerConfigKeys.Log.QUEUE_BYTE_LIMIT_KEY, fewEntries);
    to.put(RaftServerConfigKeys.Log.QUEUE_ELEMENT_LIMIT_KEY, "4096");
    to.put(RaftServerConfigKeys.Write.BYTE_LIMIT_KEY, fewEntries);
    to.put(RaftServerConfigKeys.Write.ELEMENT_LIMIT_KEY, "1024");
    to.put(RaftServerConfigKeys.Log.FORCE_SYNC_NUM_KEY, "128");
    to.put(RaftServerConfigKeys.Log.UNSAFE_FLUSH_ENABLED_KEY, "false");
    to.put(RaftServerConfigKeys.Log.ASYNC_FLUSH_ENABLED_KEY, "false");
    to.put(RaftServerConfigKeys.Log.StateMachineData.SYNC_KEY, "false");
    to.put(RaftServerConfigKeys.Log.LOG_METADATA_ENABLED_KEY, "false");
    to.put(RaftServerConfigKeys.Log.APPEND_ENTRIES_COMPOSE_ENABLED_KEY, "false");
    to.put(RaftServerConfigKeys.Log.READ_LOCK_ENABLED_KEY, "true");
    to.put(
        RaftServerConfigKeys.Log.CORRUPTION_POLICY_KEY,
        RaftServerConfigKeys.Log.CorruptionPolicy.WARN_AND_RETURN.name());
  }

  private void addSnapshots(Map<String, String> to) {
    to.put(RaftServerConfigKeys.Log.Appender.INSTALL_SNAPSHOT_ENABLED_KEY, "false");
    to.put(RaftServerConfigKeys.Snapshot.AUTO_TRIGGER_ENABLED_KEY, "false");
    to.put(RaftServerConfigKeys.Snapshot.TRIGGER_WHEN_STOP_ENABLED_KEY, "false");
    to.put(RaftServerConfigKeys.Snapshot.TRIGGER_WHEN_REMOVE_ENABLED_KEY, "false");
    to.put(RaftServerConfigKeys.Log.PURGE_GAP_KEY, "1");
  }

  private void addReadsAndElections(Map<String, String> to) {
    to.put(
        RaftServerConfigKeys.Read.OPTION_KEY, RaftServerConfigKeys.Read.Option.LINEARIZABLE.name());
    to.put(RaftServerConfigKeys.Read.LEADER_LEASE_ENABLED_KEY, "true");
    to.put(
        RaftServerConfigKeys.Read.LEADER_LEASE_TIMEOUT_RATIO_KEY,
        Double.toString(settings.leaseRatio()));
    to.put(RaftServerConfigKeys.Read.LEADER_HEARTBEAT_CHECK_ENABLED_KEY, "true");
    to.put(RaftServerConfigKeys.Read.TIMEOUT_KEY, millis(settings.readTimeout()));
    to.put(RaftServerConfigKeys.Rpc.TIMEOUT_MIN_KEY, millis(settings.electionTimeoutMin()));
    to.put(RaftServerConfigKeys.Rpc.TIMEOUT_MAX_KEY, millis(settings.electionTimeoutMax()));
    to.put(RaftServerConfigKeys.Rpc.SLOWNESS_TIMEOUT_KEY, "30000ms");
    to.put(RaftServerConfigKeys.Notification.NO_LEADER_TIMEOUT_KEY, "30000ms");
    to.put(RaftServerConfigKeys.LeaderElection.PRE_VOTE_KEY, "true");
    to.put(RaftServerConfigKeys.LeaderElection.LEADER_STEP_DOWN_WAIT_TIME_KEY, "5000ms");
    to.put(RaftServerConfigKeys.CLOSE_THRESHOLD_KEY, "300000ms");
    to.put(RaftServerConfigKeys.RetryCache.EXPIRY_TIME_KEY, "1000ms");
    to.put(RaftServerConfigKeys.Watch.ELEMENT_LIMIT_KEY, "4096");
    to.put(RaftServerConfigKeys.ThreadPool.PROXY_CACHED_KEY, "false");
    to.put(RaftServerConfigKeys.ThreadPool.PROXY_SIZE_KEY, "4");
  }

  private static String millis(Duration duration) {
    return duration.toMillis() + "ms";
  }
}
