package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The order of asynchronous batches, without a cluster. {@link KvClientOrderTest} has one. */
class WriteOrderTest implements WriteOrder.Calls {
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final List<WriteOperation<?>> sent = new ArrayList<>();
  private final WriteOrder order = new WriteOrder(this, sent::add, tasks::add);

  /** Writes that applications keep in flight by the thousand. */
  enum Kind {
    OWN_RANGE,
    SHARED_RANGE_CONDITION,
    SHARED_COUNTER;

    KvBatch batch(int number) {
      KvBatch batch = KvBatch.create().put("k/" + (10_000 + number), "v");
      return switch (this) {
        case OWN_RANGE -> batch.deletePrefix("r/" + (10_000 + number));
        case SHARED_RANGE_CONDITION -> batch.ifNoneNewer(span('x', 'y'), 1);
        case SHARED_COUNTER -> batch.increment("n", 1);
      };
    }
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void aWriteCostsAboutAsMuchBesideManyOthersAsBesideFew(Kind kind) {
    long few = bytesPerWrite(100, kind::batch);
    assertThat(bytesPerWrite(2_000, kind::batch)).isLessThan(3 * few);
  }

  private long bytesPerWrite(int inFlight, IntFunction<KvBatch> batches) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < inFlight; i++) {
      order.enter(Requests.write(batches.apply(i), Long.MAX_VALUE));
    }
    for (int i = 0; i < inFlight; i++) {
      end(0);
    }
    return (threads.getCurrentThreadAllocatedBytes() - before) / inFlight;
  }

  @Test
  void aWriteIsSentExactlyWhenNoEarlierOneSharesAKeyThatEitherChanges() {
    Random random = new Random(1);
    Map<WriteOperation<?>, Footprint> footprints = new HashMap<>();
    List<WriteOperation<?>> open = new ArrayList<>();
    for (int step = 0; step < 5_000; step++) {
      if (open.size() <= random.nextInt(12)) {
        Footprint footprint = new Footprint(random);
        WriteOperation<?> write = Requests.write(footprint.batch, Long.MAX_VALUE);
        footprints.put(write, footprint);
        open.add(write);
        order.enter(write);
      } else {
        int index = random.nextInt(sent.size());
        open.remove(sent.get(index));
        end(index);
      }
      List<WriteOperation<?>> free = new ArrayList<>();
      int changed = 0;
      int named = 0;
      for (WriteOperation<?> write : open) {
        Footprint own = footprints.get(write);
        if ((own.changed & named) == 0 && (own.tested & changed) == 0) {
          free.add(write);
        }
        changed |= own.changed;
        named |= own.changed | own.tested;
      }
      assertThat(sent).as("step %d", step).containsExactlyInAnyOrderElementsOf(free);
    }
  }

  /** A batch on the letters, with a bit for each that it changes or tests. It is never joined. */
  private static final class Footprint {
    final KvBatch batch = KvBatch.create();
    int changed;
    int tested;

    Footprint(Random random) {
      for (int item = 0; item < 2; item++) {
        int from = random.nextInt(20);
        int count = random.nextBoolean() ? 1 : 2 + random.nextInt(3);
        KeySpan span = span('a' + from, 'a' + from + count);
        byte[] key = span.start().toByteArray();
        int bits = ((1 << count) - 1) << from;
        if (item == 0 || random.nextInt(3) == 0) {
          changed |= bits;
          var _ = count == 1 ? batch.put(key, key) : batch.deleteRange(span.start(), span.end());
        } else {
          tested |= bits;
          var _ = count == 1 ? batch.ifAbsent(key) : batch.ifNoneNewer(span, 1);
        }
      }
    }
  }

  private static KeySpan span(int start, int end) {
    return KeySpan.of(
        ByteString.copyFromUtf8(Character.toString(start)),
        ByteString.copyFromUtf8(Character.toString(end)));
  }

  private void end(int index) {
    order.ended(sent.remove(index), null);
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Override
  public long now() {
    return 0;
  }

  @Override
  public void begin(Operation<?> operation) {
    throw new AssertionError("no write is joined or in doubt");
  }

  @Override
  public void finish(Operation<?> operation, Runnable completion) {
    throw new AssertionError("no write is joined");
  }

  @Override
  public void expire(Operation<?> operation) {
    throw new AssertionError("no time passes");
  }
}
