package io.silkkv.node.net.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MemoryPoolTest {
  private static final long MIB = 1 << 20;

  private final MemoryPool pool = new MemoryPool("pool", 64 * MIB);

  @Test
  void oneConnectionStopsAtHalfAndAnotherStillGetsMuch() {
    assertThat(fill(account(), MIB)).isEqualTo(33);
    assertThat(account().open().tryAdd(8 * MIB)).isTrue();
  }

  @Test
  void oneCallAloneMayGrowBeyondHalf() {
    Account.Reservation call = account().open();
    for (int i = 0; i < 56; i++) {
      assertThat(call.tryAdd(MIB)).isTrue();
    }
    assertThat(call.tryAdd(MIB)).isFalse();
  }

  @Test
  void greedyConnectionsLeaveMemoryForModestOnesAndAllForTinyOnes() {
    for (int i = 0; i < 100; i++) {
      fill(account(), MIB);
    }
    assertThat(account().open().tryAdd(200 << 10)).isTrue();

    for (int i = 0; i < 100; i++) {
      fill(account(), 16 << 10);
    }
    assertThat(pool.used()).isEqualTo(pool.limit());
    assertThat(account().open().tryAdd(10 << 10)).isTrue();
  }

  @Test
  void aConnectionCrowdsOthersOnlyWhenOneOfThemIsRefused() {
    Account greedy = account();
    fill(greedy, MIB);
    assertThat(greedy.starvesOthers()).isFalse();

    assertThat(account().open().tryAdd(30 * MIB)).isFalse();

    assertThat(greedy.starvesOthers()).isTrue();
    assertThat(greedy.starvesOthers()).isFalse();
  }

  @Test
  void reservationsStayWithinTheLimitAndAllComeBack() {
    Random random = new Random(1);
    List<Account> accounts = List.of(account(), account(), account());
    List<Account.Reservation> all = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      all.add(accounts.get(random.nextInt(3)).open());
      all.get(random.nextInt(all.size())).tryAdd(random.nextInt(1 << random.nextInt(23)));
      all.get(random.nextInt(all.size())).close();
      assertThat(pool.used()).isBetween(0L, pool.limit());
    }
    all.forEach(Account.Reservation::close);

    assertThat(pool.used()).isZero();
    assertThat(pool.fairShare()).isEqualTo(32 * MIB);
  }

  private Account account() {
    return new Account(pool, () -> {});
  }

  private static int fill(Account account, long bytes) {
    int granted = 0;
    while (account.open().tryAdd(bytes)) {
      granted++;
    }
    return granted;
  }
}
