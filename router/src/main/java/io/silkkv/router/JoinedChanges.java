package io.silkkv.router;

import com.google.protobuf.ByteString;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A batch in which the changes of each key are joined as far as that has the same effect, and the
 * way from its answer back to the batch that was asked for. A joined change stands where the first
 * of its changes stood, so the batch keeps its home shard. Immutable.
 */
public final class JoinedChanges {
  private static final Pattern MUTATION_FIELD = Pattern.compile("^mutations\\[(\\d+)]");

  private final WriteRequest asked;
  private final WriteRequest joined;

  /** By their place in the joined batch. */
  private final List<Slot> slots;

  /** One change of the joined batch. */
  private static final class Slot {
    /** The places of its changes in the batch that was asked for, ascending. */
    private final List<Integer> places = new ArrayList<>();

    private Mutation change;

    Slot(int place, Mutation change) {
      this.places.add(place);
      this.change = change;
    }
  }

  /** Joins a batch, which may be beyond the limits. */
  public JoinedChanges(WriteRequest asked) {
    this.asked = asked;
    this.slots = slots(asked);
    this.joined =
        asked.toBuilder()
            .clearMutations()
            .addAllMutations(slots.stream().map(slot -> slot.change).toList())
            .build();
  }

  private static List<Slot> slots(WriteRequest batch) {
    List<Slot> slots = new ArrayList<>();
    NavigableMap<ByteString, Deque<Slot>> open = new TreeMap<>(KeyOrder::compare);
    for (int place = 0; place < batch.getMutationsCount(); place++) {
      Slot last = new Slot(place, batch.getMutations(place));
      slots.add(last);
      ByteString key = Routing.key(last.change);
      ByteString end = Routing.end(last.change);
      if (end == null) {
        joinInto(open.computeIfAbsent(key, _ -> new ArrayDeque<>(1)), last, batch);
      } else if (KeyOrder.isBefore(key, end)) {
        // No change may move to the other side of it.
        (end.isEmpty() ? open.tailMap(key) : open.subMap(key, end)).clear();
      }
    }
    slots.removeIf(slot -> slot.places.isEmpty());
    return slots;
  }

  private static void joinInto(Deque<Slot> earlier, Slot next, WriteRequest batch) {
    Slot last = next;
    while (!earlier.isEmpty()) {
      Mutation before = earlier.getLast().change;
      boolean losesCounter =
          Arithmetic.hasCounter(batch, before) && !Arithmetic.hasCounter(batch, last.change);
      Mutation both = losesCounter ? null : join(before, last.change);
      if (both == null) {
        break;
      }
      Slot first = earlier.removeLast();
      first.change = both;
      first.places.addAll(last.places);
      last.places.clear();
      last = first;
    }
    earlier.addLast(last);
  }

  /** One change with the effect of two that follow each other on a key; null if there is none. */
  public static @Nullable Mutation join(Mutation earlier, Mutation later) {
    return switch (later.getKindCase()) {
      // A bound must be checked even if its sum is overwritten.
      case PUT, EXPIRING_PUT, DELETE -> earlier.hasBoundedIncrement() ? null : later;
      case PUT_KEEPING_TTL -> withValue(earlier, later.getPutKeepingTtl());
      case TOUCH -> withTtl(earlier, later);
      case INCREMENT, BOUNDED_INCREMENT, MAX, MIN -> {
        Arithmetic first = Arithmetic.of(earlier);
        Arithmetic both =
            first == null ? null : first.then(Objects.requireNonNull(Arithmetic.of(later)));
        yield both == null
            ? null
            : both.on(Arithmetic.increment(earlier).toBuilder().setKey(Routing.key(later)).build());
      }
      case DELETE_RANGE, KIND_NOT_SET -> null;
    };
  }

  private static @Nullable Mutation withValue(Mutation earlier, Mutation.Put put) {
    Mutation.Builder both = earlier.toBuilder();
    switch (earlier.getKindCase()) {
      case PUT, DELETE -> both.setPut(put);
      case EXPIRING_PUT -> both.getExpiringPutBuilder().setValue(put.getValue());
      case PUT_KEEPING_TTL -> both.setPutKeepingTtl(put);
      default -> both.clear();
    }
    return both.getKindCase() == Mutation.KindCase.KIND_NOT_SET ? null : both.build();
  }

  private static @Nullable Mutation withTtl(Mutation earlier, Mutation touch) {
    ByteString value =
        switch (earlier.getKindCase()) {
          case PUT -> earlier.getPut().getValue();
          case EXPIRING_PUT -> earlier.getExpiringPut().getValue();
          case PUT_KEEPING_TTL -> earlier.getPutKeepingTtl().getValue();
          default -> null;
        };
    if (value == null) {
      return earlier.hasTouch() ? touch : null;
    }
    return Mutation.newBuilder()
        .setExpiringPut(
            Mutation.ExpiringPut.newBuilder()
                .setKey(touch.getTouch().getKey())
                .setValue(value)
                .setTtlMillis(touch.getTouch().getTtlMillis()))
        .build();
  }

  /** The batch to send. */
  public WriteRequest request() {
    return joined;
  }

  /** Whether any changes were joined. */
  public boolean isShorter() {
    return slots.size() < asked.getMutationsCount();
  }

  /** The answer to the batch that was asked for, with a version and a counter for each change. */
  public WriteResponse expand(WriteResponse response) {
    if (!response.getApplied() || !isShorter()) {
      return response;
    }
    WriteResponse.Builder whole = response.toBuilder().clearVersions().clearCounters();
    whole.addAllCounters(counters(response).values());
    if (!asked.getSkipVersions()) {
      Map<Integer, Long> versions = new HashMap<>();
      for (int i = 0; i < slots.size(); i++) {
        long lone = slots.get(i).change.hasDelete() ? 0 : response.getVersion();
        long version = i < response.getVersionsCount() ? response.getVersions(i) : lone;
        slots.get(i).places.forEach(place -> versions.put(place, version));
      }
      for (int place = 0; place < asked.getMutationsCount(); place++) {
        whole.addVersions(versions.getOrDefault(place, 0L));
      }
      whole.setVersion(whole.getVersions(asked.getMutationsCount() - 1));
    }
    return whole.build();
  }

  /** An error that names a change names its place in the batch that was asked for. */
  public ErrorDetail expand(ErrorDetail error) {
    Matcher named = MUTATION_FIELD.matcher(error.getField());
    if (!named.find()) {
      return error;
    }
    String place =
        "mutations[" + slots.get(Integer.parseInt(named.group(1))).places.getLast() + "]";
    return error.toBuilder()
        .setField(error.getField().replace(named.group(), place))
        .setMessage(error.getMessage().replace(named.group(), place))
        .build();
  }

  /** By place: each increment has left the final sum, less the increments after it. */
  private Map<Integer, Long> counters(WriteResponse response) {
    Map<Integer, Long> counters = new TreeMap<>();
    int next = 0;
    for (Slot slot : slots) {
      if (Arithmetic.hasCounter(asked, slot.change)) {
        long sum = response.getCounters(next++);
        for (int place : slot.places.reversed()) {
          counters.put(place, sum);
          sum -= Arithmetic.increment(asked.getMutations(place)).getDelta();
        }
      }
    }
    return counters;
  }
}
