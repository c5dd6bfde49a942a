package io.silkkv.engine.api;

/**
 * An engine should keep the versions of keys, but its data was written by one that did not: some of
 * them are lost.
 */
public final class VersionsLostException extends EngineException {
  private static final long serialVersionUID = 1L;

  /**
   * @param engine the engine, for the message
   */
  public VersionsLostException(String engine) {
    super(
        engine
            + " holds keys whose versions were forgotten: open it with key-versions=false, as it"
            + " was before, or load the data into a new one",
        null);
  }
}
