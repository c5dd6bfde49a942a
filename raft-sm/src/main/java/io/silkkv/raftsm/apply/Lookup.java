package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.PreparedWrite;
import io.silkkv.router.Arithmetic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A read that {@link CommandApplier} is expected to make.
 *
 * @param maxValueBytes it needs the value too, unless that is longer
 */
public record Lookup(StorageEngine engine, Slice key, long maxValueBytes) {
  /** Whether a command may read at all. Allocates nothing, since every blind put is asked. */
  public static boolean anyIn(Command command) {
    for (int i = 0; i < command.updates().size(); i++) {
      Update update = command.updates().get(i);
      if (!(update instanceof Update.PutFor || update instanceof Update.Plain)) {
        return true;
      }
    }
    return !command.conditions().isEmpty() || command.step() instanceof TransactionStep.Commit;
  }

  /** What a command reads if its conditions hold. Reads no file. */
  public static List<Lookup> of(
      Command command,
      StorageEngine engine,
      Function<TransactionAttempt, @Nullable Intent> intents) {
    List<Lookup> all = new ArrayList<>();
    for (Condition condition : command.conditions()) {
      int bytes = condition instanceof Condition.ValueEquals equals ? equals.value().length() : 0;
      if (!(condition instanceof Condition.NoneNewer)) {
        all.add(new Lookup(engine, condition.key(), bytes));
      }
    }
    for (Update update : command.updates()) {
      if (update instanceof Update.Touch) {
        all.add(new Lookup(engine, update.key(), UpdateResolver.TOUCHED_BYTES));
      } else if (update instanceof Update.Calculate) {
        all.add(new Lookup(engine, update.key(), Arithmetic.LONGEST_NUMBER));
      } else if (update instanceof Update.Replace
          || (update instanceof Update.Expire expire && !hintHolds(expire, engine))) {
        all.add(new Lookup(engine, update.key(), 0));
      }
    }
    Intent intent =
        command.step() instanceof TransactionStep.Commit commit
            ? intents.apply(commit.attempt())
            : null;
    if (intent != null) {
      for (PreparedWrite write : intent.writes()) {
        if (write.kind() == PreparedWrite.Kind.TOUCH) {
          all.add(new Lookup(engine, write.key(), write.valueBytes()));
        } else if (write.arithmetic() != null) {
          all.add(new Lookup(engine, write.key(), Arithmetic.LONGEST_NUMBER));
        }
      }
    }
    return all;
  }

  private static boolean hintHolds(Update.Expire expire, StorageEngine engine) {

    return expire.expiresAt() != 0 && engine.unchangedSince(expire.key(), expire.sequence());
  }
}
