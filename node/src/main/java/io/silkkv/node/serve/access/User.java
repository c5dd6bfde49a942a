package io.silkkv.node.serve.access;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KeyText;
import io.silkkv.router.Routing;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.Condition;
import io.silkkv.v1.KeyRange;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.PrefixGrant;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A user with what its roles allow.
 *
 * @param confinement null if it may read all keys
 * @param limiters of those roles that have limits
 */
record User(
    String name,
    List<String> roles,
    List<PrefixGrant> grants,
    KeyRanges readable,
    KeyRanges writable,
    @Nullable Confinement confinement,
    List<RoleRateLimiter> limiters) {
  static final String ADMIN = "admin";
  static final String MONITOR = "monitor";

  private static final PrefixGrant ALL_KEYS =
      PrefixGrant.newBuilder().setRead(true).setWrite(true).build();

  /**
   * @param limited by role
   */
  static User of(AccessRules rules, String name, Map<String, RoleRateLimiter> limited) {
    List<String> roles = List.copyOf(rules.getUsersOrThrow(name).getRolesList());
    List<PrefixGrant> grants =
        roles.contains(ADMIN)
            ? List.of(ALL_KEYS)
            : roles.stream()
                .filter(rules::containsRoles)
                .flatMap(role -> rules.getRolesOrThrow(role).getGrantsList().stream())
                .toList();
    KeyRanges readable = ranges(grants, PrefixGrant::getRead);
    KeyRanges writable = ranges(grants, PrefixGrant::getWrite);
    boolean readsAll = readable.covers(ByteString.EMPTY, ByteString.EMPTY);
    return new User(
        name,
        roles,
        grants,
        readable,
        writable,
        readsAll ? null : new Confinement(readable, writable),
        roles.stream().map(limited::get).filter(Objects::nonNull).toList());
  }

  private static KeyRanges ranges(List<PrefixGrant> grants, Predicate<PrefixGrant> which) {
    return new KeyRanges(grants.stream().filter(which).map(PrefixGrant::getPrefix).toList());
  }

  /** The permission that it lacks, in words; null when it has it. */
  @Nullable String lacks(RequiredPermission permission) {
    return switch (permission) {
      case PUBLIC, USER -> null;
      case MONITOR -> roles.contains(MONITOR) || roles.contains(ADMIN) ? null : "the role monitor";
      case ADMIN -> roles.contains(ADMIN) ? null : "the role admin";
      case NODE -> "a node's certificate";
    };
  }

  /** Whether it may read or write any. */
  private boolean hasKeys() {
    return !readable.isEmpty() || !writable.isEmpty();
  }

  /** The first permission that it lacks for a call, in words; null when it has all. */
  @Nullable String lacks(StreamCall call) {
    String lacking = forKeys(call);
    // The refusal of a call without keys, for its old epoch, would show boundaries.
    return lacking != null || hasKeys() ? lacking : "read or write on some prefix";
  }

  private @Nullable String forKeys(StreamCall call) {
    return switch (call.getCallCase()) {
      case GET -> toRead(call.getGet().getKey());
      case BATCH_GET -> first(call.getBatchGet().getKeysList(), this::toRead);
      case WRITE -> toWrite(call.getWrite());
      case SCAN -> toScan(call.getScan().getStart(), call.getScan().getEnd());
      case COMMIT -> toWrite(call.getCommit());
      case SNAPSHOT_GET -> first(call.getSnapshotGet().getKeysList(), this::toRead);
      case READ_INDEX, PART, PIN -> lacks(RequiredPermission.NODE);
      case OPEN_VIEW -> first(call.getOpenView().getRangesList(), this::toScan);
      case ESTIMATE -> toScan(call.getEstimate().getRange());
      case RELEASE_VIEW, CALL_NOT_SET -> null;
    };
  }

  private @Nullable String toRead(ByteString key) {
    return readable.contains(key) ? null : "read on key " + KeyText.show(key);
  }

  private @Nullable String toScan(KeyRange range) {
    return toScan(range.getStart(), range.getEnd());
  }

  /** What remains of a scan after its last key may be an empty range. */
  private @Nullable String toScan(ByteString start, ByteString end) {
    return !KeyOrder.isBefore(start, end) || readable.covers(start, end)
        ? null
        : "read on " + range(start, end);
  }

  private @Nullable String toWrite(WriteRequest write) {
    if (write.hasCloseSession() && writable.isEmpty()) {
      return "write on some prefix";
    }
    String lacking =
        write.hasPartOf()
            ? toClear(write.getPartOf().getStart(), write.getPartOf().getEnd())
            : null;
    if (lacking == null) {
      lacking = first(write.getMutationsList(), this::toApply);
    }
    return lacking != null || Confinement.isFence(write)
        ? lacking
        : first(write.getConditionsList(), this::toTest);
  }

  private @Nullable String toTest(Condition condition) {
    String lacking =
        condition.hasNoneNewer()
            ? toScan(condition.getKey(), condition.getNoneNewer().getEnd())
            : toRead(condition.getKey());
    return lacking == null ? null : lacking + ", because a condition reads it";
  }

  private @Nullable String toApply(Mutation mutation) {
    return switch (mutation.getKindCase()) {
      case PUT -> toChange(mutation.getPut().getKey());
      case DELETE -> toChange(mutation.getDelete().getKey());
      case DELETE_RANGE ->
          toClear(mutation.getDeleteRange().getStart(), mutation.getDeleteRange().getEnd());
      case EXPIRING_PUT -> toChange(mutation.getExpiringPut().getKey());
      case PUT_KEEPING_TTL -> toChange(mutation.getPutKeepingTtl().getKey());
      case TOUCH -> toUpdate(mutation.getTouch().getKey(), "a touch");
      case INCREMENT, BOUNDED_INCREMENT -> toUpdate(Routing.key(mutation), "an increment");
      case MAX, MIN -> toUpdate(Routing.key(mutation), "a max or min");
      case KIND_NOT_SET -> null;
    };
  }

  private @Nullable String toUpdate(ByteString key, String reader) {
    String lacking = toRead(key);
    return lacking == null ? toChange(key) : lacking + ", because " + reader + " reads it";
  }

  private @Nullable String toChange(ByteString key) {
    return writable.contains(key) ? null : "write on key " + KeyText.show(key);
  }

  private @Nullable String toClear(ByteString start, ByteString end) {
    return writable.covers(start, end) ? null : "write on " + range(start, end);
  }

  private static String range(ByteString start, ByteString end) {
    return "all keys"
        + (start.isEmpty() ? "" : " from " + KeyText.show(start))
        + (end.isEmpty() ? "" : " up to " + KeyText.show(end));
  }

  private static <T> @Nullable String first(List<T> items, Function<T, @Nullable String> check) {
    for (T item : items) {
      String lacking = check.apply(item);
      if (lacking != null) {
        return lacking;
      }
    }
    return null;
  }
}
