package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.ArithmeticCodec;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Fault;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.command.Versions;
import io.silkkv.router.Arithmetic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns the updates of one command into mutations: of all of them, or of none. Confined to the
 * thread that applies.
 */
final class UpdateResolver {
  /**
   * A touch of a few bytes writes a value of megabytes again. A command may write so much that way,
   * and an entry takes no further touches once it has.
   */
  static final long TOUCHED_BYTES = 4 << 20;

  private final PendingWrites entry;
  private final PendingWrites own;
  private final long clock;
  private long touchedBytes;
  private final List<Long> counters = new ArrayList<>();

  /** The places of the updates that have yielded no mutation. */
  private final BitSet missed = new BitSet();

  UpdateResolver(PendingWrites entry) {
    this.entry = entry;
    this.own = entry.draft();
    this.clock = entry.clock();
  }

  /** Of the values that the command's touches have read. */
  long touchedBytes() {
    return touchedBytes;
  }

  /** Adds the command's edits to the entry, unless one is rejected. */
  CommandResult apply(Command command) {
    command.mutations().mutations().forEach(own::add);
    List<Update> updates = command.updates();
    for (int i = 0; i < updates.size(); i++) {
      long before = own.sequence();
      Fault fault = resolve(updates.get(i));
      if (fault != null) {
        return new CommandResult.Rejected(i, fault);
      } else if (own.sequence() == before) {
        missed.set(command.mutations().count() + i);
      }
    }
    long first = entry.sequence() + 1;
    entry.addAll(own);
    if (!missed.isEmpty() && wantsVersions(command)) {
      int changes = command.mutations().count() + updates.size();
      return new CommandResult.Written(entry.sequence(), counters, versions(first, changes));
    }
    return !counters.isEmpty()
        ? new CommandResult.Counted(entry.sequence(), counters)
        : new CommandResult.Applied(entry.sequence());
  }

  private static boolean wantsVersions(Command command) {
    return command.reportsTouches()
        || (command.step() instanceof TransactionStep.Prepare part && part.places() != null);
  }

  private Versions versions(long first, int changes) {
    SortedMap<Integer, Long> byPlace = new TreeMap<>();
    for (int place = missed.nextClearBit(0);
        place < changes;
        place = missed.nextClearBit(place + 1)) {
      byPlace.put(place, first + byPlace.size());
    }
    return Versions.of(byPlace);
  }

  private @Nullable Fault resolve(Update update) {
    switch (update) {
      case Update.Calculate change -> {
        return calculate(change);
      }
      case Update.Touch touch -> {
        return touch(touch);
      }
      case Update.PutFor put -> own.add(new WriteBatch.Put(put.key(), put.value(), expiresAt(put)));
      case Update.Replace put ->
          own.add(new WriteBatch.Put(put.key(), put.value(), own.expiresAt(put.key())));
      case Update.Plain plain -> own.add(plain.mutation());
      case Update.Expire expire -> {
        if (own.hasExpired(expire)) {
          own.add(new WriteBatch.Delete(update.key(), true));
        }
      }
    }
    return null;
  }

  private long expiresAt(Update update) {
    return update.ttlMillis() == 0 ? 0 : clock + update.ttlMillis();
  }

  private @Nullable Fault touch(Update.Touch touch) {
    VersionedValue found = own.get(touch.key());
    if (found != null) {
      touchedBytes += found.value().length();
      own.add(new WriteBatch.Put(touch.key(), found.value(), expiresAt(touch)));
    }
    return touchedBytes > TOUCHED_BYTES ? Fault.TOO_LARGE : null;
  }

  private @Nullable Fault calculate(Update.Calculate change) {
    if (own.isKnownLongerThan(change.key(), Arithmetic.LONGEST_NUMBER)) {
      return Fault.NOT_A_NUMBER;
    }
    VersionedValue found = own.get(change.key());
    OptionalLong before = ArithmeticCodec.number(found);
    if (found != null && before.isEmpty()) {
      return Fault.NOT_A_NUMBER;
    }
    Arithmetic arithmetic = change.arithmetic();
    if (arithmetic.overflows(before.orElse(0))) {
      return Fault.OVERFLOW;
    } else if (arithmetic.excess(before.orElse(0)) != 0) {
      return Fault.BOUND;
    }
    long after = arithmetic.apply(before);
    long expiresAt = found == null ? expiresAt(change) : found.expiresAt();
    own.add(new WriteBatch.Put(change.key(), Slice.utf8(Long.toString(after)), expiresAt));
    if (change.counted()) {
      counters.add(after);
    }
    return null;
  }
}
