package io.silkkv.raftsm.log;

import java.io.IOException;
import java.nio.file.Path;

/**
 * What only this replica knows is damaged, so a person has to decide. The message names the file,
 * the offset and what can be done.
 */
public final class LogDamagedException extends IOException {
  private static final long serialVersionUID = 1L;

  private LogDamagedException(String message) {
    super(message);
  }

  /**
   * Entries of a replica that has no others: they cannot be had from anywhere.
   *
   * @param what is lost, with its path
   * @param accept a file by which a person accepts the loss
   */
  public static LogDamagedException entries(long group, String what, Path accept) {
    return new LogDamagedException(
        "group "
            + group
            + " has no other replica, and "
            + what
            + ". Mount the volume or put an intact copy back. Or go on without what is lost:"
            + " create the empty file "
            + accept
            + " and start again");
  }

  /** Files that another peer wrote. This one would vote in its own name with the other's log. */
  public static LogDamagedException foreign(Path file) {
    return new LogDamagedException(
        file
            + " belongs to another peer than the one in IDENTITY. Put this node's own files"
            + " back, or move the whole data directory away and start this node as a new peer"
            + " (cluster.join=true)");
  }

  /**
   * The term and the vote of a replica. Without them it could vote twice, or acknowledge entries of
   * a leader whose successor it has elected already.
   */
  public static LogDamagedException vote(Path file, String reason) {
    return new LogDamagedException(
        "the vote of a replica is lost: "
            + file
            + ": "
            + reason
            + ". While the other replicas are healthy, move the whole data directory away and start"
            + " this node as a new peer (cluster.join=true). When there are no others, write the two"
            + " lines `term=N` and `votedFor=` into the file, with an N above all terms in the log");
  }

  /** Who the members of a group are. Without them a replica could elect a leader of its own. */
  public static LogDamagedException members(Path file) {
    return new LogDamagedException(
        "the members of a group are lost: "
            + file
            + " is damaged, and its log does not name them. Move the whole data directory away and"
            + " start this node as a new peer (cluster.join=true), or put an intact copy of that file"
            + " in its place");
  }
}
