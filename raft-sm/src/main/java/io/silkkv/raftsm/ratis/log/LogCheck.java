package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying all files of a Ratis log, with the repair that it needs before Ratis
 * opens it. Ratis cuts a file off at the first entry that it cannot read, or deletes it, and goes
 * on when no later file shows the gap. After a power cut that is right for the last entry: it was
 * being written and nobody acknowledged it. Everything else is damage.
 *
 * <p>Damage to entries that are in the engine's files costs nothing: the log may begin after them.
 * What lies before any other damage is kept; the damaged entry and all after it are lost to this
 * replica, which may have acknowledged them.
 *
 * @param state what was found
 * @param file name of the file with the fault; empty when there is none
 * @param offset where in the file the fault begins, in bytes
 * @param reason what is wrong there; empty when nothing is
 * @param lastIndex the last entry that stays; -1 when none does
 * @param term of the last intact entry; 0 when there is none
 * @param obsolete files of which all entries are in the engine, to be set aside
 * @param lost files to be set aside because of the damage
 * @param prefix the intact part of the first lost file, to be kept; null when there is none
 * @param voters who votes in the group, as far as is known here; empty when it is not
 * @param flushedMembers the newest entry in the log that says who the members are and is in the
 *     engine; null when there is none
 * @param tellsMembers whether the log tells who the members are, or is there from its beginning
 * @param bytes size of all files
 */
public record LogCheck(
    State state,
    String file,
    long offset,
    String reason,
    long lastIndex,
    long term,
    List<Segment> obsolete,
    List<Segment> lost,
    @Nullable Prefix prefix,
    Set<String> voters,
    @Nullable LogEntryProto flushedMembers,
    boolean tellsMembers,
    long bytes) {

  /** What a log is like; later values are worse. */
  public enum State {
    /** All of it can be read. */
    INTACT,
    /** The last write is incomplete, as after a power cut. */
    TORN,
    /** Entries cannot be read, and the engine has them all. */
    FLUSHED,
    /** Entries are lost that this replica may have acknowledged. */
    DAMAGED
  }

  /**
   * The beginning of a damaged file.
   *
   * @param end where it ends, in bytes
   * @param last its last entry
   */
  public record Prefix(Segment segment, long end, long last) {}

  /**
   * Reads all files of a log.
   *
   * @param flushed the last entry that is durable in the engine; -1 when none is
   * @throws IOException when a file cannot be opened or the directory cannot be read
   */
  public static LogCheck of(FileSystem files, Path directory, long flushed) throws IOException {
    return of(files, directory, flushed, Long.MAX_VALUE);
  }

  /**
   * Reads all files of a log that has a {@link LogEndMarker}. Pages reach the disk in any order, so
   * a power cut may leave a hole before complete entries. Behind the last fsync that is a torn end
   * too.
   *
   * @param synced the last entry that is known to have been durable in the log
   */
  public static LogCheck of(FileSystem files, Path directory, long flushed, long synced)
      throws IOException {
    return new Walk(files, directory, flushed, synced).run();
  }

  @Override
  public String toString() {
    return state
        + " at offset "
        + offset
        + " of "
        + file
        + ", after entry "
        + lastIndex
        + ": "
        + reason;
  }

  /** One walk over the files. */
  private static final class Walk {
    private final FileSystem files;
    private final Path directory;
    private final long flushed;
    private final long synced;
    private final List<Segment> all;
    private final @Nullable LogEntryProto stored;

    /** The first file that stays. */
    private int front;

    /** Index of the next entry; -1 before the first file. */
    private long expected = -1;

    private long term;
    private long bytes;
    private Set<String> voters;
    private @Nullable LogEntryProto flushedMembers;
    private boolean tellsMembers;
    private State state = State.INTACT;
    private String file = "";
    private long offset;
    private String reason = "";

    Walk(FileSystem files, Path directory, long flushed, long synced) throws IOException {
      this.files = files;
      this.directory = directory;
      this.flushed = flushed;
      this.synced = synced;
      this.all = Segment.in(files, directory);
      this.stored = StoredMembers.read(files, directory);
      this.voters = stored == null ? Set.of() : StoredMembers.voters(stored);
      this.tellsMembers = all.isEmpty() ? flushed < 0 : all.get(0).first() == 0;
    }

    LogCheck run() throws IOException {
      for (int i = 0; i < all.size(); i++) {
        Segment segment = all.get(i);
        if (expected >= 0 && segment.first() != expected) {
          String gap = "entry " + segment.first() + " follows " + (expected - 1);
          if (segment.first() < expected || flushed < segment.first() - 1) {
            fault(State.DAMAGED, segment, 0, gap);
            return cut(i, null);
          }
          fault(State.FLUSHED, segment, 0, gap);
          front = i;
        }
        SegmentScan.Found found = SegmentScan.of(files, directory, segment, term);
        bytes += found.bytes();
        found.configurations().forEach(this::members);
        boolean newest = i == all.size() - 1;
        String wrong = found.wrong();
        if (wrong == null && segment.isOpen() && !newest) {
          wrong = "other files follow the one that was being written";
        }
        if (wrong == null) {
          expected = found.last() + 1;
          term = found.term();
        } else if (segment.isOpen() && newest && !found.damaged()) {
          expected = found.last() + 1;
          term = found.term();
          fault(State.TORN, segment, found.end(), wrong);
        } else if (!segment.isOpen() && segment.last() <= flushed) {
          expected = segment.last() + 1;
          term = found.term();
          front = i + 1;
          fault(State.FLUSHED, segment, found.end(), wrong);
        } else {
          Prefix prefix =
              found.last() < segment.first()
                  ? null
                  : new Prefix(segment, found.end(), found.last());
          expected = found.last() + 1;
          term = found.term();
          // Ratis truncates a closed segment before it renames it.
          boolean unfinished = found.hole() || found.end() == found.bytes();
          boolean torn = newest && unfinished && found.last() >= Math.max(synced, flushed);
          fault(torn ? State.TORN : State.DAMAGED, segment, found.end(), wrong);
          return cut(i, prefix);
        }
      }
      return result(all.size(), null, expected - 1);
    }

    private void members(LogEntryProto configuration) {
      if (stored == null || StoredMembers.AGE.compare(stored, configuration) <= 0) {
        voters = StoredMembers.voters(configuration);
      }
      tellsMembers = true;
      if (configuration.getIndex() <= flushed) {
        flushedMembers = configuration;
      }
    }

    /** Remembers the worst, and of equals the first. */
    private void fault(State found, Segment segment, long where, String what) {
      if (found.compareTo(state) > 0) {
        state = found;
        file = segment.name();
        offset = where;
        reason = what;
      }
    }

    /** The log ends before a file, or in it. */
    private LogCheck cut(int damaged, @Nullable Prefix prefix) {
      long last = expected - 1;
      // Of a log that ends before the engine's files do, Ratis would keep a part, and find a gap.
      return last < flushed ? result(front, null, -1) : result(damaged, prefix, last);
    }

    /**
     * @param end the first file that does not stay
     */
    private LogCheck result(int end, @Nullable Prefix prefix, long last) {
      return new LogCheck(
          state,
          file,
          offset,
          reason,
          last,
          term,
          List.copyOf(all.subList(0, front)),
          List.copyOf(all.subList(end, all.size())),
          prefix,
          voters,
          flushedMembers,
          tellsMembers,
          bytes);
    }
  }
}
