package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/** Commands of every shape, over few keys so that they overlap. */
public final class RandomCommands {
  private RandomCommands() {}

  public static List<Command> some(Random random, int count) {
    List<Command> commands = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      commands.add(one(random));
    }
    return commands;
  }

  public static Command one(Random random) {
    SessionStamp session = null;
    if (random.nextInt(3) > 0) {
      long sequence = 1L + random.nextInt(1_000);
      session =
          new SessionStamp(
              new UUID(0, random.nextInt(5)),
              sequence,
              random.nextInt(8) == 0 ? 1 : Math.max(0, sequence - random.nextInt(40)));
    }
    List<Condition> conditions = new ArrayList<>();
    while (random.nextInt(3) == 0) {
      conditions.add(condition(random));
    }
    WriteBatch mutations = new WriteBatch();
    while (random.nextInt(3) > 0) {
      if (random.nextInt(4) == 0) {
        mutations.delete(key(random));
      } else if (random.nextInt(8) == 0) {
        Slice start = key(random);
        mutations.deleteRange(start, Slice.utf8(start.toUtf8() + random.nextInt(3)));
      } else {
        mutations.put(key(random), value(random));
      }
    }
    return new Command(session, conditions, mutations);
  }

  /** Half of them have updates, and most of those a time around {@code millis}. */
  public static Command timed(Random random, long millis) {
    Command plain = one(random);
    if (random.nextBoolean()) {
      return plain;
    }
    List<Update> updates = new ArrayList<>();
    plain.mutations().mutations().forEach(mutation -> updates.add(new Update.Plain(mutation)));
    while (random.nextInt(4) > 0) {
      updates.add(random.nextInt(updates.size() + 1), update(random));
    }
    Command command = Command.updating(plain.session(), plain.conditions(), updates);
    long run = random.nextInt(20) == 0 ? 2 : 1;
    return command.at(new TimeStamp(millis < 10 ? 1 : run, 0, millis + random.nextInt(3)));
  }

  private static Update update(Random random) {
    long ttl = 1L + random.nextInt(8);
    long delta = random.nextInt(4) == 0 ? Long.MAX_VALUE : random.nextInt(9) - 4;
    return switch (random.nextInt(6)) {
      case 0 -> new Update.PutFor(key(random), value(random), ttl);
      case 1 -> new Update.Touch(key(random), ttl);
      case 2 -> Update.increment(key(random), delta, random.nextBoolean() ? ttl : 0);
      case 3 -> new Update.Replace(key(random), value(random));
      default -> new Update.Expire(key(random));
    };
  }

  public static Condition condition(Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> new Condition.Absent(key(random));
      case 1 -> new Condition.Present(key(random));
      case 2 -> new Condition.VersionEquals(key(random), random.nextInt(500));
      default -> new Condition.ValueEquals(key(random), value(random));
    };
  }

  public static Slice key(Random random) {
    return Slice.utf8("key" + random.nextInt(12));
  }

  public static Slice value(Random random) {
    return Slice.utf8("v" + random.nextInt(6));
  }
}
