package io.silkkv.node.serve.pin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Slice;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** In virtual time. */
class PinnedViewsTest {
  private static final Duration LEASE = Duration.ofSeconds(10);

  /** Close to the overflow on purpose: only differences of nano times mean anything. */
  private long now = Long.MAX_VALUE - Duration.ofSeconds(5).toNanos();

  private final ShardMap map =
      ShardMap.initial(new UUID(1, 1), List.of(new NodeInfo("n1", "h:1", "", "")), List.of());
  private final Shard shard = map.shards().get(0);
  private final FakeShard fake = new FakeShard(2);
  private final FakeShard other = new FakeShard(3);
  private final Replica replica = fake.on("n1");
  private final PinnedViews views =
      new PinnedViews(new ViewOptions(LEASE, 3, 1_000), () -> now, new SplittableRandom(7));

  private PinnedState pin() {
    return pin(replica, shard, null);
  }

  private PinnedState pin(Replica of, Shard range, Object owner) {
    PinnedState pin = new PinnedState(of, range, null);
    return views.keep(pin, owner, "") ? pin : null;
  }

  private long kept() {
    PinnedState pin = pin();
    views.giveBack(pin);
    return pin.id();
  }

  private void pass(Duration time) {
    now += time.toNanos();
    views.tick();
  }

  @Test
  void aViewShowsTheStateOfItsPinningUntilItEnds() {
    fake.engine.put("a", "1");
    long id = kept();
    fake.engine.put("a", "2");

    PinnedState again = (PinnedState) views.take(id);
    assertThat(again.view().get(Slice.utf8("a")).value().toUtf8()).isEqualTo("1");
    views.end(again);

    assertThat(views.take(id)).isNull();
    assertThat(fake.engine.openViews).hasValue(0);
  }

  @Test
  void theLeaseEndsAViewThatNobodyReadsAndEachPageRenewsIt() {
    long id = kept();
    pass(LEASE.minusNanos(1));
    views.giveBack(views.take(id));
    pass(LEASE.minusNanos(1));
    assertThat(views.take(id)).isNotNull();
    // Being read, it stays however long the page takes.
    pass(LEASE.multipliedBy(3));
    assertThat(fake.engine.openViews).hasValue(1);

    long idle = kept();
    now += LEASE.toNanos();
    assertThat(views.take(idle)).as("also before anybody looked at the clock").isNull();
    views.tick();
    assertThat(fake.engine.openViews).hasValue(1);
    assertThat(views.statistics().leasesEnded()).isEqualTo(1);
  }

  @Test
  void aViewThatEndsWhileItIsReadIsClosedWithItsLastReader() {
    long id = kept();
    PinnedState first = (PinnedState) views.take(id);
    PinnedState second = (PinnedState) views.take(id);
    views.release(id);
    assertThat(views.take(id)).isNull();
    views.giveBack(first);
    assertThat(fake.engine.openViews).hasValue(1);
    views.giveBack(second);
    assertThat(fake.engine.openViews).hasValue(0);
  }

  @Test
  void onlyAFollowerEndsViewsForTooManyRangeTombstones() {
    long id = kept();
    fake.leader = "n2";
    views.tick();
    fake.leader = "n1";
    fake.engine.fullOfRanges = true;
    views.tick();
    assertThat(fake.engine.openViews).hasValue(1);

    fake.leader = "n2";
    views.tick();
    assertThat(views.take(id)).isNull();
    assertThat(fake.engine.openViews).hasValue(0);
  }

  @Test
  void noMoreViewsThanAllowedAreOpen() {
    PinnedState first = pin();
    long second = kept();
    assertThat(pin()).isNotNull();
    assertThat(pin()).isNull();
    assertThat(fake.engine.openViews).as("the refused one is closed").hasValue(3);
    views.release(second);
    assertThat(pin()).isNotNull();
    assertThat(pin()).isNull();
    views.end(first);
    assertThat(pin()).isNotNull();
    assertThat(views.statistics().refused()).isEqualTo(2);
  }

  @Test
  void theOldestViewOfTheShardThatTookInMostEndsWhenTooMuchIsWritten() {
    long oldest = kept();
    fake.loggedBytes = 400;
    long younger = kept();
    PinnedState elsewhere = pin(other.on("n1"), map.meta(), null);
    views.giveBack(elsewhere);
    other.loggedBytes = 300;
    fake.loggedBytes = 700;
    views.tick();
    assertThat(views.statistics().heldBytes()).isEqualTo(1_000);
    assertThat(views.statistics().open()).isEqualTo(3);

    fake.loggedBytes = 701;
    views.tick();

    assertThat(views.take(oldest)).isNull();
    assertThat(views.take(younger)).isNotNull();
    assertThat(views.take(elsewhere.id())).isNotNull();
    assertThat(views.statistics().heldBytes()).isEqualTo(601);
    assertThat(views.statistics().bytesEnded()).isEqualTo(1);
  }

  @Test
  void theEndOfAConnectionEndsItsViewsOnly() {
    Object connection = new Object();
    PinnedState mine = pin(replica, shard, connection);
    views.giveBack(mine);
    long theirs = kept();

    views.releaseAllOf(connection);

    assertThat(views.take(mine.id())).isNull();
    assertThat(views.take(theirs)).isNotNull();
  }

  @Test
  void theEndOfTheNodeEndsAll() {
    kept();
    PinnedState read = pin();
    views.close();
    assertThat(fake.engine.openViews).as("the page that is being read goes on").hasValue(1);
    views.giveBack(read);
    assertThat(fake.engine.openViews).hasValue(0);
  }

  @Test
  void boundsOfNothingAreRefused() {
    assertThatThrownBy(() -> new ViewOptions(Duration.ZERO, 1, 1)).hasMessageContaining("lease");
    assertThatThrownBy(() -> new ViewOptions(LEASE, 0, 1)).hasMessageContaining("0");
  }
}
