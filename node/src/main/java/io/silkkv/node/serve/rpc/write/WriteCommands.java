package io.silkkv.node.serve.rpc.write;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.KeyInterval;
import io.silkkv.raftsm.command.SessionClose;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.Update;
import io.silkkv.router.Arithmetic;
import io.silkkv.router.Limits;
import io.silkkv.router.Routing;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Session;
import io.silkkv.v1.WriteRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a write request, and turns it into a command of the log. Keys and values are not copied.
 */
public final class WriteCommands {
  private WriteCommands() {}

  /** Why a request cannot become a command; null when all is well. */
  public static @Nullable ErrorDetail check(WriteRequest request, Limits limits) {
    if (request.hasCloseSession()) {
      return checkClose(request);
    }
    ErrorDetail fault = limits.check(request);
    for (int i = 0; fault == null && i < request.getConditionsCount(); i++) {
      fault = check(i, request.getConditions(i));
    }
    return fault;
  }

  /**
   * False is refused, not negated: it is also what a caller sends who picks the kind and leaves its
   * value at the default. The wire's numbers are unsigned.
   */
  private static @Nullable ErrorDetail check(int index, io.silkkv.v1.Condition condition) {

    return switch (condition.getKindCase()) {
      case ABSENT ->
          condition.getAbsent()
              ? null
              : badCondition(index, "absent", "false: set either absent or present to true");
      case PRESENT ->
          condition.getPresent()
              ? null
              : badCondition(index, "present", "false: set either present or absent to true");
      case VERSION_EQUALS -> checkVersion(index, "version_equals", condition.getVersionEquals());
      case NONE_NEWER ->
          checkVersion(index, "none_newer.sequence", condition.getNoneNewer().getSequence());
      case VALUE_EQUALS, KIND_NOT_SET -> null;
    };
  }

  private static @Nullable ErrorDetail checkVersion(int index, String kind, long version) {
    return version >= 0
        ? null
        : badCondition(
            index, kind, Long.toUnsignedString(version) + ": no version is larger than 2^63-1");
  }

  private static ErrorDetail badCondition(int index, String kind, String what) {
    String field = "conditions[" + index + "]." + kind;
    return CallErrors.badField(field, field + " is " + what);
  }

  private static @Nullable ErrorDetail checkClose(WriteRequest request) {
    if (request.hasSession() || request.getConditionsCount() + request.getMutationsCount() > 0) {
      return CallErrors.badField(
          "close_session",
          "close_session comes with a session, conditions or mutations: send it alone");
    }
    CloseSession close = request.getCloseSession();
    if (close.getClientId().size() != 16) {
      return CallErrors.badField(
          "close_session.client_id",
          "close_session.client_id must have 16 bytes but has " + close.getClientId().size());
    }
    // Not the node's own limit: a shard may begin at a longer key than that.
    return close.getKey().isEmpty()
        ? null
        : Limits.DEFAULT.checkKey("close_session.key", close.getKey());
  }

  /** Whether a write adds data. Deletes and touches take space too, but only until a compaction. */
  static boolean needsSpace(WriteRequest request) {
    return request.getMutationsList().stream().anyMatch(WriteCommands::needsSpace);
  }

  private static boolean needsSpace(Mutation mutation) {
    return switch (mutation.getKindCase()) {
      case PUT, EXPIRING_PUT, PUT_KEEPING_TTL, INCREMENT, BOUNDED_INCREMENT, MAX, MIN -> true;
      case DELETE, DELETE_RANGE, TOUCH, KIND_NOT_SET -> false;
    };
  }

  static boolean deletesRange(WriteRequest request) {
    for (int i = 0; i < request.getMutationsCount(); i++) {
      if (request.getMutations(i).hasDeleteRange()) {
        return true;
      }
    }
    return false;
  }

  /** Of an entire batch. One that changes nothing needs no session: it may simply run again. */
  static Command ofBatch(WriteRequest request) {
    return of(
        request.getMutationsCount() == 0 ? request.toBuilder().clearSession().build() : request);
  }

  /** Of a request that has passed its checks. */
  public static Command of(WriteRequest request) {
    if (request.hasCloseSession()) {
      CloseSession close = request.getCloseSession();
      return Command.closing(new SessionClose(uuid(close.getClientId()), close.getSettled()));
    }
    SessionStamp session = request.hasSession() ? stamp(request.getSession()) : null;
    if (hasUpdate(request)) {
      return Command.updating(
          session,
          conditions(request),
          request.getMutationsList().stream().map(mutation -> update(request, mutation)).toList());
    }
    WriteBatch mutations = new WriteBatch();
    for (Mutation mutation : request.getMutationsList()) {
      mutations.add(mutation(mutation));
    }
    return new Command(session, conditions(request), mutations);
  }

  /** The keys that applying a write looks up. */
  static List<ByteString> keysRead(WriteRequest request) {
    if (request.getConditionsCount() == 0 && !hasUpdate(request)) {
      return List.of();
    }
    return Stream.concat(
            keyConditions(request).map(io.silkkv.v1.Condition::getKey),
            request.getMutationsList().stream()
                .filter(WriteCommands::readsItsKey)
                .map(Routing::key))
        .toList();
  }

  /** Those that are not on ranges. */
  static Stream<io.silkkv.v1.Condition> keyConditions(WriteRequest request) {
    return request.getConditionsList().stream().filter(condition -> !condition.hasNoneNewer());
  }

  static boolean readsItsKey(Mutation mutation) {
    return mutation.hasTouch() || mutation.hasPutKeepingTtl() || Arithmetic.of(mutation) != null;
  }

  private static Update update(WriteRequest request, Mutation mutation) {
    Slice key = ByteStrings.slice(Routing.key(mutation));
    return switch (mutation.getKindCase()) {
      case EXPIRING_PUT ->
          new Update.PutFor(
              key,
              ByteStrings.slice(mutation.getExpiringPut().getValue()),
              mutation.getExpiringPut().getTtlMillis());
      case PUT_KEEPING_TTL ->
          new Update.Replace(key, ByteStrings.slice(mutation.getPutKeepingTtl().getValue()));
      case TOUCH -> new Update.Touch(key, mutation.getTouch().getTtlMillis());
      case INCREMENT, BOUNDED_INCREMENT, MAX, MIN ->
          new Update.Calculate(
              key,
              Objects.requireNonNull(Arithmetic.of(mutation)),
              Arithmetic.increment(mutation).getTtlMillis(),
              Arithmetic.hasCounter(request, mutation));
      case PUT, DELETE, DELETE_RANGE, KIND_NOT_SET -> new Update.Plain(mutation(mutation));
    };
  }

  private static WriteBatch.Mutation mutation(Mutation mutation) {
    Slice key = ByteStrings.slice(Routing.key(mutation));
    return switch (mutation.getKindCase()) {
      case PUT -> new WriteBatch.Put(key, ByteStrings.slice(mutation.getPut().getValue()));
      case DELETE -> new WriteBatch.Delete(key);
      case DELETE_RANGE -> new WriteBatch.DeleteRange(key, end(mutation.getDeleteRange().getEnd()));
      case EXPIRING_PUT,
          PUT_KEEPING_TTL,
          TOUCH,
          INCREMENT,
          BOUNDED_INCREMENT,
          MAX,
          MIN,
          KIND_NOT_SET ->
          throw new IllegalArgumentException("not a plain mutation: " + mutation.getKindCase());
    };
  }

  /** The wire has no end where the last shard ends. */
  static Slice end(ByteString end) {
    return end.isEmpty() ? KeyInterval.BEHIND_ALL_KEYS : ByteStrings.slice(end);
  }

  private static SessionStamp stamp(Session session) {
    return new SessionStamp(
        uuid(session.getClientId()), session.getSequence(), session.getAcknowledgedBelow());
  }

  private static UUID uuid(ByteString clientId) {
    ByteBuffer id = clientId.asReadOnlyByteBuffer();
    return new UUID(id.getLong(), id.getLong());
  }

  private static List<Condition> conditions(WriteRequest request) {
    if (request.getConditionsCount() == 0) {
      return List.of();
    }
    List<Condition> conditions = new ArrayList<>(request.getConditionsCount());
    for (io.silkkv.v1.Condition condition : request.getConditionsList()) {
      ByteString key = condition.getKey();
      conditions.add(
          switch (condition.getKindCase()) {
            case ABSENT -> new Condition.Absent(ByteStrings.slice(key));
            case PRESENT -> new Condition.Present(ByteStrings.slice(key));
            case VERSION_EQUALS ->
                new Condition.VersionEquals(ByteStrings.slice(key), condition.getVersionEquals());
            case VALUE_EQUALS ->
                new Condition.ValueEquals(
                    ByteStrings.slice(key), ByteStrings.slice(condition.getValueEquals()));
            case NONE_NEWER ->
                new Condition.NoneNewer(
                    ByteStrings.slice(key),
                    end(condition.getNoneNewer().getEnd()),
                    condition.getNoneNewer().getSequence());
            case KIND_NOT_SET ->
                throw new IllegalArgumentException(
                    "the condition on " + ByteStrings.slice(key) + " says nothing");
          });
    }
    return conditions;
  }

  /** Whether a write has a mutation that the log must work out. */
  private static boolean hasUpdate(WriteRequest request) {
    for (int i = 0; i < request.getMutationsCount(); i++) {
      boolean update =
          switch (request.getMutations(i).getKindCase()) {
            case EXPIRING_PUT, TOUCH, PUT_KEEPING_TTL, INCREMENT, BOUNDED_INCREMENT, MAX, MIN ->
                true;
            case PUT, DELETE, DELETE_RANGE, KIND_NOT_SET -> false;
          };
      if (update) {
        return true;
      }
    }
    return false;
  }
}
