package io.silkkv.ops.local;

import io.silkkv.node.boot.VolumeCalibration;
import io.silkkv.node.platform.config.YamlFile;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.ops.base.AtomicFiles;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.certs.CertificateDirectory;
import io.silkkv.ops.certs.CertificateKind;
import io.silkkv.ops.certs.Subject;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The files of a local cluster; the only place that knows their names.
 *
 * <pre>
 * dir/
 *   LOCK               held while a process drives the cluster
 *   cluster.yaml       what the cluster is, and whether it was founded
 *   certs/             with TLS: a {@link CertificateDirectory}
 *   disk/VOLUME        what the disk carries, if the nodes divide that
 *   n1/node.yaml        configuration of the node, written anew at every start
 *   n1/node.pid        process id of the last start, also of one by hand
 *   n1/data/           the node's data directory
 *   n1/log/node.log    standard error of the node; the previous 16 MiB are in node.log.1
 *   n1/log/node.out    standard output of the last start
 *   resp/              with a Redis gateway: its process id and log, as of a node
 * </pre>
 *
 * <p>For one thread.
 */
public final class ClusterDirectory implements AutoCloseable {
  private static final int FORMAT = 1;

  /** Has {@code tls: true}. A release without TLS must refuse the file, not start open nodes. */
  private static final int TLS_FORMAT = 2;

  private final Path root;
  private @Nullable FileChannel lockChannel;

  /** Bytes per second of each node; 0 leaves the measurement to it. */
  private long deviceRate;

  private boolean warmUp = true;

  /**
   * What cluster.yaml says.
   *
   * @param founded whether all nodes have been ready once: from then on an empty data directory is
   *     a lost one and must not start as if it were new
   */
  public record Stored(ClusterSpec spec, boolean founded) {}

  public ClusterDirectory(Path root) {
    this.root = root.toAbsolutePath().normalize();
  }

  /**
   * {@code ~/.silkkv}. As in the shell, {@code HOME} decides, unless only the account's home
   * directory has a cluster: starting an empty one instead would look like lost data.
   */
  public static Path defaultRoot(Map<String, String> environment, Path accountHome) {
    Path ofAccount = accountHome.resolve(".silkkv");
    String home = environment.getOrDefault("HOME", "");
    Path ofShell = home.isEmpty() ? ofAccount : UserFiles.path(home).resolve(".silkkv");
    return hasCluster(ofAccount) && !hasCluster(ofShell) ? ofAccount : ofShell;
  }

  private static boolean hasCluster(Path root) {
    return Files.exists(root.resolve("cluster.yaml"));
  }

  public Path root() {
    return root;
  }

  /** Claims the directory for this process, and creates it when it is missing. */
  public void lock() throws IOException {
    FileChannel channel = openLockFile();
    boolean locked = false;
    try {
      @Nullable FileLock lock = channel.tryLock();
      locked = lock != null;
    } catch (OverlappingFileLockException e) {
      // Held by this very process: answered below like any other holder.
      locked = false;
    } finally {
      if (!locked) {
        channel.close();
      }
    }
    if (!locked) {
      throw new OpsException(
          ExitCode.IN_USE,
          "another process runs the cluster in "
              + root
              + "; use that one, stop it, or name another directory with --dir");
    }
    lockChannel = channel;
  }

  private FileChannel openLockFile() {
    try {
      DataDirectory.createPrivate(root);
      return FileChannel.open(
          root.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      String why =
          e instanceof FileAlreadyExistsException ? "Not a directory" : UserFiles.reason(e);
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "cannot write to " + root + ": " + why + "; name another directory with --dir",
          e);
    }
  }

  /** What was stored, or nothing when no cluster was created here. */
  public Optional<Stored> read() throws IOException {
    Path file = root.resolve("cluster.yaml");
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      if (!(YamlFile.read(file) instanceof Map<?, ?> map)) {
        throw new IllegalArgumentException("it holds no map");
      }
      if (!(map.get("format") instanceof Integer format
          && format >= FORMAT
          && format <= TLS_FORMAT)) {
        throw new IllegalArgumentException(
            "its format is "
                + map.get("format")
                + ", this release knows "
                + FORMAT
                + " and "
                + TLS_FORMAT);
      }
      ClusterSpec spec =
          new ClusterSpec(
              UUID.fromString(String.valueOf(map.get("id"))),
              number(map, "nodes"),
              number(map, "base-port"),
              number(map, "shards"),
              texts(map.get("split-at")),
              map.containsKey("groups") ? number(map, "groups") : 0,
              Boolean.TRUE.equals(map.get("tls")));
      return Optional.of(new Stored(spec, Boolean.TRUE.equals(map.get("founded"))));
    } catch (IllegalArgumentException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "cannot use " + file + ": " + e.getMessage() + ". Fix it, or name another --dir",
          e);
    }
  }

  private static int number(Map<?, ?> map, String key) {
    if (map.get(key) instanceof Integer number) {
      return number;
    }
    throw new IllegalArgumentException(key + " is not a number but " + map.get(key));
  }

  private static List<String> texts(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(String::valueOf).toList();
    }
    throw new IllegalArgumentException("split-at is not a list but " + value);
  }

  /** Stores what the cluster is; a crash leaves the old or the new file. */
  public void write(Stored stored) throws IOException {
    ClusterSpec spec = stored.spec();
    AtomicFiles.write(
        root.resolve("cluster.yaml"),
        String.format(
            Locale.ROOT,
            """
            # A local SilkKV cluster; written by 'silkkv up'.
            format: %d
            id: %s
            nodes: %d
            base-port: %d
            shards: %d
            split-at: %s
            groups: %d
            tls: %b
            founded: %b
            """,
            spec.tls() ? TLS_FORMAT : FORMAT,
            quote(spec.clusterId().toString()),
            spec.nodes(),
            spec.basePort(),
            spec.shards(),
            quoteAll(spec.splitAt()),
            spec.groups(),
            spec.tls(),
            stored.founded()));
  }

  /** From now on, each configuration has an equal part of the disk's bandwidth. */
  void shareDisk(int nodes, LongSupplier nanoClock) throws IOException {
    deviceRate = VolumeCalibration.share(root.resolve("disk"), nodes, nanoClock);
  }

  /** From now on, each configuration skips the JIT warm-up. Variables and --set override it. */
  public void skipWarmUp() {
    warmUp = false;
  }

  /** Writes a node's configuration. */
  public void writeNodeConfig(ClusterSpec spec, String nodeId, boolean bootstrap)
      throws IOException {
    DataDirectory.createPrivate(logDirectory(nodeId));
    String members =
        spec.nodeIds().stream()
            .map(id ->
                String.format(
                    Locale.ROOT,
                    "    - {id: %s, address: %s, raft-address: %s, http-address: %s}\n",
                    id,
                    quote(spec.address(id)),
                    quote(spec.raftAddress(id)),
                    quote(spec.httpAddress(id))))
            .collect(Collectors.joining());
    AtomicFiles.write(
        configFile(nodeId),
        String.format(
                Locale.ROOT,
                """
                # Written by 'silkkv up' at every start; change settings with --set.
                cluster:
                  id: %s
                  bootstrap: %b
                  shards: %d
                  split-at: %s
                %s  nodes:
                %snode:
                  id: %s
                  data-dir: %s
                """,
                quote(spec.clusterId().toString()),
                bootstrap,
                spec.shards(),
                quoteAll(spec.splitAt()),
                spec.groups() == 0 ? "" : "  groups: " + spec.groups() + "\n",
                members,
                nodeId,
                quote(dataDirectory(nodeId).toString()))
            + (warmUp ? "" : "  warm-up-millis: 0\n")
            + (deviceRate == 0 ? "" : "io:\n  device-rate: " + deviceRate + "/s\n")
            + (spec.tls() ? securitySettings(nodeId) : ""));
  }

  private String securitySettings(String nodeId) {
    CertificateDirectory certificates = certificates();
    Subject node = Subject.node(nodeId, List.of());
    return String.format(
        Locale.ROOT,
        """
        tls:
          cert: %s
          key: %s
          ca: %s
          client-ca: %s
        access:
          enforce: true
        """,
        quote(certificates.certificate(node).toString()),
        quote(certificates.key(node).toString()),
        quote(certificates.ca(CertificateKind.NODE).toString()),
        quote(certificates.ca(CertificateKind.CLIENT).toString()));
  }

  public CertificateDirectory certificates() {
    return new CertificateDirectory(root.resolve("certs"), Clock.systemUTC());
  }

  private static String quote(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  private static String quoteAll(List<String> texts) {
    return texts.stream().map(ClusterDirectory::quote).collect(Collectors.joining(", ", "[", "]"));
  }

  public Path configFile(String nodeId) {
    return root.resolve(nodeId).resolve("node.yaml");
  }

  public Path dataDirectory(String nodeId) {
    return root.resolve(nodeId).resolve("data");
  }

  public Path logDirectory(String nodeId) {
    return root.resolve(nodeId).resolve("log");
  }

  Path pidFile(String nodeId) {
    return root.resolve(nodeId).resolve("node.pid");
  }

  /** Lets another process drive the cluster. */
  @Override
  public void close() throws IOException {
    if (lockChannel != null) {
      lockChannel.close();
      lockChannel = null;
    }
  }
}
