package io.silkkv.raftsm.status;

/**
 * The state of the repair of a replica with damaged files.
 *
 * @param phase what happens now
 * @param damage the file that cannot be read and why; empty when nothing is damaged
 * @param detail whom the copy comes from, or why none could be had
 * @param repairs how often this replica was repaired since the process started
 */
public record RepairStatus(Phase phase, String damage, String detail, int repairs) {
  /** Nothing was ever damaged. */
  public static final RepairStatus HEALTHY = new RepairStatus(Phase.HEALTHY, "", "", 0);

  /** What {@link #damage} says once every replica has failed to read the same keys. */
  public static final String LOST_KEYS = "no replica can read some of its keys";

  /** Whether the damage is the group's: no other replica would serve the shard better. */
  public boolean hasLostKeys() {
    return damage.contains(LOST_KEYS);
  }

  /** Steps of a repair. */
  public enum Phase {
    HEALTHY,
    /** Waits for its turn (one repair at a time on a node), or for the next attempt. */
    WAITING,
    /** Another replica is asked to lead. */
    HANDING_OVER,
    /** A checkpoint is on its way. */
    FETCHING,
    /** The received files are read and compared with their checksums. */
    VERIFYING,
    /** The files are swapped in and the log after them is applied again. */
    INSTALLING
  }
}
