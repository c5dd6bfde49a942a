package io.silkkv.ops.device;

import java.util.List;
import java.util.Locale;

/** The file systems that a {@link RamDisk} can have. */
public enum FileSystemType {
  EXT4,
  XFS;

  private static final String INODES = "65536";

  /**
   * The command that makes it. Ext4 is made whole at once, so that the kernel does not go on with
   * it while it is measured.
   *
   * @param journal XFS always has one
   */
  List<String> make(String device, boolean journal) {
    return switch (this) {
      case XFS -> List.of("mkfs.xfs", "-q", "-f", "-K", device);
      case EXT4 ->
          List.of(
              "mkfs.ext4",
              "-q",
              "-F",
              "-m",
              "0",
              "-N",
              INODES,
              "-O",
              journal ? "has_journal" : "^has_journal",
              "-E",
              "nodiscard,lazy_itable_init=0,lazy_journal_init=0",
              device);
    };
  }

  /** The name that {@code mount} and the command line use. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
