package io.silkkv.ops.bench.throughput;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StageCostsTest {
  @Test
  void theBusiestThreadOfAStageGivesItsCeiling() {
    String before =
        """
        "silkkv-client" #21 daemon prio=5 os_prio=0 cpu=100.00ms elapsed=1.00s tid=0x1 runnable
        """;
    String after =
        """
        "silkkv-client" #21 daemon prio=5 os_prio=0 cpu=140.00ms elapsed=2.00s tid=0x1 runnable
           java.lang.Thread.State: RUNNABLE
        "silkkv-client" #22 [77] daemon prio=5 os_prio=0 cpu=20,00ms elapsed=1,00s tid=0x2 runnable
        "silkkv-client-callbacks" #23 daemon prio=5 os_prio=0 cpu=900.00ms elapsed=1.00s tid=0x3
        "n1@group-02-StateMachineUpdater" #24 prio=5 os_prio=0 cpu=100.00ms elapsed=1.00s tid=0x4
        """;
    StageCosts costs = new StageCosts();

    costs.add("puts", 10_000, StageCosts.parse(1, before), StageCosts.parse(1, after));

    assertThat(costs.document().text(100).replaceAll(" +", " "))
        .endsWith("client loop 2 6.00 4.00 250,000\napply 1 10.00 10.00 100,000\n");
  }
}
