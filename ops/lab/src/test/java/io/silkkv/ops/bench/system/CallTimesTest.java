package io.silkkv.ops.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CallTimesTest {
  @Test
  void theP99IsOfTheWritesOfAllNodesSinceAnEarlierLook() {
    CallTimes before = CallTimes.ofWrites(buckets("short_write", 0, 0, 50));
    CallTimes after =
        CallTimes.ofWrites(
            buckets("short_write", 90, 99, 150)
                + buckets("long_write", 100, 100, 100)
                + buckets("disk_read", 0, 0, 1000));

    assertThat(after.since(before).p99Seconds()).isEqualTo(0.5);
    assertThat(after.p99Seconds()).isNaN();
    assertThat(after.since(after).p99Seconds()).isNaN();
    assertThat(CallTimes.NONE.p99Seconds()).isNaN();
  }

  private static String buckets(String kind, int within100, int within500, int all) {
    String name = "silkkv_call_seconds_bucket{class=\"" + kind + "\",le=\"";
    return (name + "0.1\"} " + within100 + "\n")
        + (name + "0.5\"} " + within500 + "\n")
        + (name + "+Inf\"} " + all + "\n");
  }
}
