package io.silkkv.router.names;

import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapResponse;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cluster id with its incarnation id. The cluster id alone is not unique: two installations of
 * the same configuration files share it.
 *
 * @param incarnationId see {@link ShardMap#incarnationId}; null where it is not known, and then any
 *     matches
 */
public record ClusterIdentity(UUID clusterId, @Nullable UUID incarnationId) {
  private static final String ID = "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})";
  private static final Pattern FORM = Pattern.compile(ID + "(?:/" + ID + ")?");

  /** The cluster that has this map. */
  public static ClusterIdentity of(ShardMap map) {
    return new ClusterIdentity(
        map.clusterId(), map.incarnationId().equals(map.clusterId()) ? null : map.incarnationId());
  }

  /**
   * The cluster of the node that has answered a request with {@code identity_only}.
   *
   * @throws IllegalArgumentException if the answer names none
   */
  public static ClusterIdentity of(GetShardMapResponse answer) {
    return answer.hasMap() ? of(ShardMap.fromProto(answer.getMap())) : parse(answer.getIdentity());
  }

  /**
   * Reads {@code CLUSTER-ID} or {@code CLUSTER-ID/INCARNATION-ID}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static ClusterIdentity parse(String text) {
    Matcher ids = FORM.matcher(text.strip());
    if (!ids.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a cluster id; give the UUID that 'silkkv status' shows");
    }
    String incarnation = ids.group(2);
    return new ClusterIdentity(
        UUID.fromString(ids.group(1)), incarnation == null ? null : UUID.fromString(incarnation));
  }

  /** Why a node of another cluster may not serve a call for this one; null if both are the same. */
  @Nullable String mismatch(ClusterIdentity found) {
    String start = "a node of another cluster answers at this address: it belongs to cluster ";
    if (!clusterId.equals(found.clusterId)) {
      return start
          + found.clusterId
          + ", not to "
          + clusterId
          + "; check the address and the cluster id";
    }
    if (incarnationId == null
        || found.incarnationId == null
        || incarnationId.equals(found.incarnationId)) {
      return null;
    }
    return start + found + ", not to " + this + "; both have the same cluster.id";
  }

  @Override
  public String toString() {
    return incarnationId == null ? clusterId.toString() : clusterId + "/" + incarnationId;
  }
}
