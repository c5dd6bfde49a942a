package io.silkkv.resp;

/**
 * A script was stopped halfway. This is no {@link Refusal}, because the draft may hold some of the
 * script's writes: the whole round must fail, and its other jobs run again on a new draft.
 */
final class ScriptAborted extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * @param offence completes "the script …"
   */
  ScriptAborted(String offence) {
    this(offence, "do less in one call");
  }

  ScriptAborted(String offence, String remedy) {
    super("ERR the script " + offence + ", and nothing was written: " + remedy, null, false, false);
  }
}
