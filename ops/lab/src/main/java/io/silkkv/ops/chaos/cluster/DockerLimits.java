package io.silkkv.ops.chaos.cluster;

import com.github.dockerjava.api.command.UpdateContainerCmd;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.device.BlockDevice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Limits of containers: the engine's own, and for disks the control group that it made. */
final class DockerLimits implements NodeLimits {
  private static final Path CGROUPS = Path.of("/sys/fs/cgroup");

  private final DockerCluster cluster;

  DockerLimits(DockerCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void cpu(String node, double share) throws IOException, InterruptedException {
    DockerCluster.engine(update(node).withNanoCPUs(Math.round(share * 1e9))::exec);
  }

  @Override
  public void memory(String node, long bytes) throws IOException, InterruptedException {
    DockerCluster.engine(update(node).withMemory(bytes).withMemorySwap(bytes)::exec);
  }

  private UpdateContainerCmd update(String node) {
    var container = cluster.container(node);
    return container.getDockerClient().updateContainerCmd(container.getContainerId());
  }

  @Override
  public void disk(String node, long bytesPerSecond) throws IOException, InterruptedException {
    String device = BlockDevice.of(cluster.disk(node)).number();
    String id = cluster.container(node).getContainerId();
    Path old = CGROUPS.resolve("blkio/docker").resolve(id);
    if (Files.isDirectory(old)) {
      for (String direction : List.of("read", "write")) {
        Files.writeString(
            old.resolve("blkio.throttle." + direction + "_bps_device"),
            device + " " + bytesPerSecond);
      }
      return;
    }
    for (String place : List.of("docker/" + id, "system.slice/docker-" + id + ".scope")) {
      Path file = CGROUPS.resolve(place).resolve("io.max");
      if (Files.exists(file)) {
        String value = bytesPerSecond == 0 ? "max" : Long.toString(bytesPerSecond);
        Files.writeString(file, device + " rbps=" + value + " wbps=" + value);
        return;
      }
    }
    throw new OpsException(
        ExitCode.BAD_INPUT,
        "no control group of container " + id + " below " + CGROUPS + " limits disks");
  }

  @Override
  public void lift(String node) throws IOException, InterruptedException {
    cpu(node, Runtime.getRuntime().availableProcessors());
    memory(node, DockerCluster.MEMORY_BYTES);
    if (cluster.isAlive(node)) {
      disk(node, 0);
    }
  }
}
