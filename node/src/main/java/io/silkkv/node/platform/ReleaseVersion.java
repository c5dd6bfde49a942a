package io.silkkv.node.platform;

import java.util.Objects;

/**
 * A release and a build of it.
 *
 * @param release the Maven project's version; "unpackaged" for classes outside their jar
 * @param build the launcher's checksum of the jars; empty for a process that it did not start
 */
public record ReleaseVersion(String release, String build) {
  /** The version of this process. */
  public static final ReleaseVersion RUNNING =
      new ReleaseVersion(
          Objects.requireNonNullElse(
              ReleaseVersion.class.getPackage().getImplementationVersion(), "unpackaged"),
          System.getProperty("silkkv.build", ""));

  /** The oldest release beside which this one runs. */
  public static final String OLDEST_PEER = "0.6.0";

  /**
   * Whether a node is of a release before {@link #OLDEST_PEER}.
   *
   * @param version as its status tells it
   */
  public static boolean isTooOld(String version) {
    return version.matches("0\\.[0-5]\\..*");
  }

  /** In the notation of Semantic Versioning: {@code release ["+" build]}. */
  @Override
  public String toString() {
    return build.isEmpty() ? release : release + "+" + build;
  }
}
