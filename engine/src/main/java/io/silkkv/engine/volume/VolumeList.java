package io.silkkv.engine.volume;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The other volumes of a node, in the file {@value #FILE} of its first pool. Offline tools find the
 * tables through it.
 *
 * <pre>
 * file   := "silkkv-volumes 1\n" volume* "end\n"
 * volume := ("used" | "drained") " " TOKEN " " PATH "\n"
 * </pre>
 */
public record VolumeList(List<Entry> entries) {
  private static final String FILE = "VOLUMES";
  private static final String HEAD = "silkkv-volumes 1\n";
  private static final String END = "end\n";
  private static final Pattern LINE = Pattern.compile("(used|drained) (\\S+) (.+)");

  /**
   * One volume.
   *
   * @param token drawn when it was added, and stored on it too
   * @param drained whether no table needs it, so that it may be removed
   */
  public record Entry(UUID token, Path path, boolean drained) {}

  public VolumeList {
    entries = List.copyOf(entries);
  }

  /** Where it is, given the directory that holds the engines. */
  public static Path file(Path root) {
    return Pool.of(root).directory().resolve(FILE);
  }

  /**
   * Null when there is none.
   *
   * @throws IOException also when the file is damaged
   */
  public static @Nullable VolumeList read(FileSystem files, Path root) throws IOException {
    if (!files.exists(file(root))) {
      return null;
    }
    ByteBuffer bytes;
    try (ReadableFile file = files.open(file(root))) {
      bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(0, bytes, IoClass.RECOVERY);
    }
    String text = new String(bytes.array(), StandardCharsets.UTF_8);
    if (!text.startsWith(HEAD) || !text.endsWith("\n" + END)) {
      throw damaged(root);
    }
    List<Entry> entries = new ArrayList<>();
    for (String line : text.substring(HEAD.length(), text.lastIndexOf(END)).lines().toList()) {
      Matcher fields = LINE.matcher(line);
      UUID token = fields.matches() ? Pool.parse(fields.group(2)) : null;
      if (token == null) {
        throw damaged(root);
      }
      entries.add(new Entry(token, Path.of(fields.group(3)), fields.group(1).equals("drained")));
    }
    return new VolumeList(entries);
  }

  private static IOException damaged(Path root) {
    return new IOException(file(root) + " is damaged; see docs/operate/disks.md#files");
  }

  /** The content of the file. */
  public byte[] bytes() {
    StringBuilder text = new StringBuilder(HEAD);
    for (Entry entry : entries) {
      text.append(entry.drained() ? "drained " : "used ");
      text.append(entry.token()).append(' ').append(entry.path()).append('\n');
    }
    return text.append(END).toString().getBytes(StandardCharsets.UTF_8);
  }
}
