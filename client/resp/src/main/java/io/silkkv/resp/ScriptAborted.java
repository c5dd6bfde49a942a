package io.silkkv.resp;

/**
 * A script was stopped halfway. This is no {@link Refusal}, because the draft may hold some of the
 * script's writes: the whole round must fail, and its other jobs run again on a new draft.
 */
final class ScriptAborted extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final String SEE_MANUAL = "see docs/redis-scripts.md";

  /**
   * @param offence completes "the script …"
   */
  ScriptAborted(String offence) {
    this(offence, "do less in one call");
  }

  ScriptAborted(String offence, String remedy) {
    this("", offence, remedy);
  }

  private ScriptAborted(String redisText, String offence, String remedy) {
    super(
        "ERR " + redisText + "the script " + offence + ", and nothing was written: " + remedy,
        null,
        false,
        false);
  }

  /** For something that a script can use in Redis. */
  static ScriptAborted missing(String offence) {
    return new ScriptAborted(offence, SEE_MANUAL);
  }

  /** Begins with Redis' text, which clients match. */
  static ScriptAborted unknownCommand(String name) {
    return new ScriptAborted(
        "Unknown Redis command called from script: ",
        "called '" + name + "', which the gateway lacks",
        SEE_MANUAL);
  }
}
