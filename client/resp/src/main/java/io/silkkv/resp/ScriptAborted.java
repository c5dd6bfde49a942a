package io.silkkv.resp;

import io.silkkv.router.LoggedKeys;

/**
 * A script was stopped halfway. This is no {@link Refusal}, because the draft may hold some of the
 * script's writes: the whole round must fail, and its other jobs run again on a new draft.
 */
final class ScriptAborted extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final String SEE_MANUAL = "see docs/develop/redis-scripts.md";

  /** The message as a log may show it. */
  final String logged;

  /**
   * @param violation completes "the script …"
   */
  ScriptAborted(String violation) {
    this(violation, "do less in one call");
  }

  ScriptAborted(String violation, String remedy) {
    this("", violation, remedy);
  }

  private ScriptAborted(String redisText, String violation, String remedy) {
    this(redisText, violation, violation, remedy);
  }

  private ScriptAborted(String redisText, String violation, String loggedOffence, String remedy) {
    super(text(redisText, violation, remedy), null, false, false);
    this.logged = text(redisText, loggedOffence, remedy);
  }

  private static String text(String redisText, String violation, String remedy) {
    return "ERR " + redisText + "the script " + violation + ", and nothing was written: " + remedy;
  }

  static ScriptAborted undeclared(String key) {
    String violation = "used the undeclared key '";
    return new ScriptAborted(
        "", violation + key + "'", violation + LoggedKeys.conceal(key) + "'", "pass it in KEYS");
  }

  /** For something that a script can use in Redis. */
  static ScriptAborted missing(String violation) {
    return new ScriptAborted(violation, SEE_MANUAL);
  }

  /** Begins with Redis' text, which clients match. */
  static ScriptAborted unknownCommand(String name) {
    return new ScriptAborted(
        "Unknown Redis command called from script: ",
        "called '" + name + "', which the gateway lacks",
        SEE_MANUAL);
  }
}
