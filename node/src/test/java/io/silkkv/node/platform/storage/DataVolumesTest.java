package io.silkkv.node.platform.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.disk.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataVolumesTest {
  private static final UUID CLUSTER = new UUID(1, 2);

  private final Mount files = new LocalMount();

  @TempDir Path dir;
  private Path data;
  private Path b;
  private Path c;

  @BeforeEach
  void startWithThreeVolumes() throws IOException {
    data = dir.resolve("data");
    b = Files.createDirectory(dir.resolve("b"));
    c = Files.createDirectory(dir.resolve("c"));
    Files.createDirectory(c.resolve("lost+found"));
    start(b, c);
  }

  private DataDirectory open(Path root, String node) throws IOException {
    return DataDirectory.open(
        files,
        root,
        new DataDirectory.Owner(CLUSTER, node),
        DataDirectory.Claim.FOUND,
        UUID::randomUUID);
  }

  private void start(Path... volumes) throws IOException {
    start(data, "n1", volumes);
  }

  private void start(Path root, String node, Path... volumes) throws IOException {
    try (DataDirectory directory = open(root, node)) {
      DataVolumes.open(files, directory, List.of(volumes), root).close();
      directory.writeShardMap(new byte[] {1});
    }
  }

  private void assertRefused(String message, Path... volumes) {
    assertThatThrownBy(() -> start(volumes))
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aVolumeThatIsNotMountedOrNotListedIsNamedAndLeftAlone() throws IOException {
    assertRefused(c + " holds SST files of this node, but is not in node.data-dirs", b);
    assertRefused(b + " holds SST files of this node");
    Path away = Files.move(b, dir.resolve("away"));
    assertRefused(b + " has no VOLUME_IDENTITY", b, c);
    Files.createDirectory(b);
    assertRefused("silkkv volume give-up " + data + " " + b, b, c);
    assertThat(b).isEmptyDirectory();
    try (DataDirectory stopped = DataDirectory.openStopped(files, data)) {
      assertThatThrownBy(() -> DataVolumes.checkStopped(files, stopped))
          .hasMessageContaining(b + " has no");
    }

    start(c, away);
  }

  @Test
  void swappedVolumesAreNamed() throws IOException {
    Path away = Files.move(b, dir.resolve("away"));
    Files.move(c, b);
    Files.move(away, c);
    assertRefused(b + " is the one that belongs at " + c, b, c);
    assertThatThrownBy(() -> start(b, "n1", data, c)).hasMessageContaining("VOLUME_IDENTITY");
  }

  @Test
  void aVolumeCountsOnce() throws IOException {
    Path link = Files.createSymbolicLink(dir.resolve("link"), b);
    assertRefused(link + " is " + b + " again", b, c, link);
    Path fresh = Files.createDirectory(dir.resolve("fresh"));
    Path alias = Files.createSymbolicLink(dir.resolve("alias"), fresh);
    assertRefused(alias + " is " + fresh + " again", b, c, fresh, alias);
    assertRefused("overlaps " + data, b, c, Files.createDirectory(data.resolve("inner")));
  }

  @Test
  void whatIsSomebodyElsesIsNotTaken() throws IOException {
    assertThatThrownBy(() -> start(dir.resolve("other"), "n2", b))
        .hasMessageContaining(b + " belongs to node n1");
    assertThatThrownBy(() -> start(dir.resolve("twin"), "n1", b))
        .hasMessageContaining(b + " belongs to " + data);
    assertRefused("holds other files", b, c, dir.resolve("other"));
    assertRefused("is no directory", b, c, dir.resolve("none"));
  }

  @Test
  void aLostListIsNotAnEmptyOne() throws IOException {
    Files.move(data.resolve("shards"), dir.resolve("shards"));
    assertRefused("VOLUMES is missing", b, c);
  }

  @Test
  void aVolumeThatWasGivenUpComesBackOnlyEmpty() throws IOException {
    Path table = Files.createFile(b.resolve("tables/" + CLUSTER + ".sst"));
    assertThatThrownBy(() -> DataVolumes.giveUp(data, data, () -> {}))
        .hasMessageContaining(List.of(b, c).toString());
    DataVolumes.giveUp(data, b, () -> {});
    assertRefused(b + " was given up", b, c);
    start(c);
    Files.delete(table);
    start(b, c);
  }

  @Test
  void olderReleasesAreKeptOutUntilTheLastVolumeIsDrained() throws IOException {
    assertThat(data.resolve("IDENTITY")).content().startsWith("silkkv-data-directory 2\n");
    drain(b, b, c);
    start(b, c);
    assertRefused(b + " holds SST files", c);
    drain(b, b, c);
    drain(c, c);
    start();
    assertThat(data.resolve("IDENTITY"))
        .content()
        .startsWith("silkkv-data-directory 1\n")
        .endsWith("served\n");
    assertThat(data.resolve("shards")).isEmptyDirectory();
  }

  private void drain(Path volume, Path... all) throws IOException {
    try (DataDirectory directory = open(data, "n1");
        DataVolumes volumes = DataVolumes.open(files, directory, List.of(all), data)) {
      volumes.markDrained(volume);
    }
  }
}
