package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.config.Setting;
import io.silkkv.v1.StreamCall;
import org.junit.jupiter.api.Test;

class WideReadsTest extends TransactionFixture {
  @Override
  Layout layout() {
    return twoGroupsOn(3)
        .with(Setting.REQUESTS_LONG_BYTES, "1")
        .with(Setting.REQUESTS_LONG_READ_WORKERS, "1")
        .with(Setting.REQUESTS_QUEUE_REQUESTS, "1");
  }

  @Test
  void aReadMaySpanMoreShardsThanAQueueHoldsRequests() {
    String[] keys = {"u", "a", "n", "h"};
    for (String key : keys) {
      call(commit(write(put(key, key))));
    }
    for (int i = 0; i < 10; i++) {
      assertThat(values(call(StreamCall.newBuilder().setBatchGet(keys(keys)))))
          .containsExactly(keys);
      assertThat(snapshot(keys)).containsExactly(keys);
    }
  }
}
