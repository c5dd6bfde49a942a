package io.silkkv.router.names;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The cluster with which a client stays: the one that its user has stated, or else that of the
 * first node that answers. Thread-safe.
 *
 * @param id a {@link ClusterIdentity} as text, and empty until one is known. It is text so that the
 *     Java client's API can share it between clients without a type of this module
 */
public record ClusterPin(AtomicReference<String> id) {
  /** For a client whose user has stated no cluster. */
  public ClusterPin() {
    this(new AtomicReference<>(""));
  }

  /**
   * Null until a node has answered, unless it was stated.
   *
   * @throws IllegalArgumentException if the stated id is malformed
   */
  public @Nullable ClusterIdentity identity() {
    return parse(id.get());
  }

  /** Why a client uses neither the cluster of one endpoint nor that of some others. */
  public static String twoClusters(String first, List<String> foreign) {
    return "the endpoints belong to different clusters: another cluster answers at "
        + String.join(" and ", foreign)
        + " than at "
        + first
        + ". Give only the endpoints of one cluster";
  }

  /** Checks the identity that a node reports. Returns why it is the wrong cluster, or null. */
  @Nullable String admit(ClusterIdentity found) {
    String pinned =
        id.updateAndGet(text -> {
          ClusterIdentity known = parse(text);
          boolean tellsMore =
              known == null || (known.incarnationId() == null && known.mismatch(found) == null);
          return tellsMore ? found.toString() : text;
        });
    ClusterIdentity own = ClusterIdentity.parse(pinned);
    String mismatch = own.mismatch(found);
    return mismatch != null && own.clusterId().equals(found.clusterId())
        ? mismatch + ". If the cluster was founded again, restart this client"
        : mismatch;
  }

  private static @Nullable ClusterIdentity parse(@Nullable String text) {
    return text == null || text.isEmpty() ? null : ClusterIdentity.parse(text);
  }
}
