package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import io.silkkv.router.Routing;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.AbstractList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The counters and versions of an applied batch. It is the list of counters in a {@link
 * WriteResult}: programs compare and deconstruct those records, so the versions cannot be a further
 * component. Immutable.
 */
final class Receipt extends AbstractList<Long> {
  private final List<Long> counters;
  private final long lastVersion;

  /** Null if the caller wanted none. */
  private final @Nullable Map<ByteString, Long> versions;

  private final KeySpans deleted = new KeySpans();

  Receipt(WriteRequest request, WriteResponse response) {
    this.counters = List.copyOf(response.getCountersList());
    boolean skipped = request.getSkipVersions();
    this.lastVersion = skipped ? 0 : response.getVersion();
    this.versions = skipped ? null : versions(request, response);
  }

  /** An immutable list of counters that keeps its versions. */
  static List<Long> copyOf(List<Long> counters) {
    return counters instanceof Receipt ? counters : List.copyOf(counters);
  }

  /** See {@link WriteResult#version()}. */
  static long lastVersion(List<Long> counters) {
    return counters instanceof Receipt receipt ? receipt.lastVersion : 0;
  }

  /** See {@link WriteResult#version(byte[])}. */
  static long version(List<Long> counters, byte[] key) {
    return counters instanceof Receipt receipt ? receipt.version(ByteString.copyFrom(key)) : 0;
  }

  private long version(ByteString key) {
    if (versions == null) {
      throw new IllegalStateException(
          "the batch was applied, but its result has no versions: leave out withoutVersions()");
    }
    Long version = versions.get(key);
    if (version == null && !deleted.contains(key)) {
      throw new IllegalArgumentException(
          "the batch does not change " + KeyText.show(key) + ": get the key to learn its version");
    }
    return version == null ? 0 : version;
  }

  private Map<ByteString, Long> versions(WriteRequest request, WriteResponse response) {
    int changes = request.getMutationsCount();
    boolean listed = response.getVersionsCount() == changes;
    Map<ByteString, Long> byKey = new HashMap<>();
    for (int i = 0; i < changes; i++) {
      Mutation change = request.getMutations(i);
      if (change.hasDeleteRange()) {
        deleted.add(KeySpan.of(change.getDeleteRange()));
      } else if (listed) {
        byKey.put(Routing.key(change), response.getVersions(i));
      } else {
        byKey.put(Routing.key(change), change.hasDelete() ? 0 : lastVersion);
      }
    }
    return byKey;
  }

  @Override
  public Long get(int index) {
    return counters.get(index);
  }

  @Override
  public int size() {
    return counters.size();
  }
}
