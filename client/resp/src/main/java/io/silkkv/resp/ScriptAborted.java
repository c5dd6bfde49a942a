package io.silkkv.resp;

import io.silkkv.router.LoggedKeys;

/**
 * A script was stopped halfway. This is no {@link Refusal}, because the draft may hold some of the
 * script's writes: the whole round must fail, and its other jobs run again on a new draft.
 */
final class ScriptAborted extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final String SEE_MANUAL = "see docs/redis-scripts.md";

  /** The message as a log may show it. */
  final String logged;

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
    this(redisText, offence, offence, remedy);
  }

  private ScriptAborted(String redisText, String offence, String loggedOffence, String remedy) {
    super(text(redisText, offence, remedy), null, false, false);
    this.logged = text(redisText, loggedOffence, remedy);
  }

  private static String text(String redisText, String offence, String remedy) {
    return "ERR " + redisText + "the script " + offence + ", and nothing was written: " + remedy;
  }

  static ScriptAborted undeclared(String key) {
    String offence = "used the undeclared key '";
    return new ScriptAborted(
        "", offence + key + "'", offence + LoggedKeys.conceal(key) + "'", "pass it in KEYS");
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
