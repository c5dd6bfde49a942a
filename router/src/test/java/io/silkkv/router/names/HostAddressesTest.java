package io.silkkv.router.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class HostAddressesTest {
  private final Map<String, Integer> zone = new HashMap<>(Map.of("kv1", 1));
  private final Deque<Runnable> lookUps = new ArrayDeque<>();
  private final Deque<Runnable> timers = new ArrayDeque<>();
  private final HostAddresses hosts = new HostAddresses(this::addresses);

  private static final class Heard implements HostAddresses.Listener {
    final List<String> news = new ArrayList<>();

    @Override
    public void resolved(List<InetAddress> addresses) {
      news.add(addresses.get(0).getHostAddress());
    }

    @Override
    public void failed(UnknownHostException failure) {
      news.add("unknown");
    }
  }

  @Test
  void aPromptAnswerReplacesTheLastAddress() {
    assertThat(resolvePromptly("kv1")).containsExactly("127.0.0.1");
    zone.put("kv1", 2);
    assertThat(resolvePromptly("kv1")).containsExactly("127.0.0.2");
  }

  @Test
  void aNameThatStopsResolvingKeepsItsLastAddress() {
    resolvePromptly("kv1");
    zone.clear();
    assertThat(resolvePromptly("kv1")).containsExactly("127.0.0.1");
    assertThat(resolvePromptly("kv2")).containsExactly("unknown");
  }

  @Test
  void aNameServerThatHangsTakesOneThreadAndStopsNoConnection() {
    resolvePromptly("kv1");
    Heard first = resolve("kv1");
    Heard second = resolve("kv1");
    Heard closed = resolve("kv1");
    hosts.forget("kv1", closed);
    run(timers);
    assertThat(lookUps).hasSize(1);
    assertThat(second.news).containsExactly("127.0.0.1");

    zone.put("kv1", 2);
    run(lookUps);
    assertThat(first.news).containsExactly("127.0.0.1", "127.0.0.2");
    assertThat(closed.news).isEmpty();
  }

  @Test
  void aLookUpThatGetsNoThreadHoldsUpNoLaterOne() {
    assertThatThrownBy(() ->
            hosts.resolve(
                "kv1",
                task -> {
                  throw new RejectedExecutionException();
                },
                timers::add,
                new Heard()))
        .isInstanceOf(RejectedExecutionException.class);
    assertThat(resolvePromptly("kv1")).containsExactly("127.0.0.1");
  }

  @Test
  void theHostThatWasNotUsedForLongestIsForgotten() {
    resolvePromptly("kv1");
    for (int i = 0; i < HostAddresses.MAX_HOSTS; i++) {
      zone.put("other" + i, 2);
      resolvePromptly("other" + i);
    }
    zone.clear();
    assertThat(resolvePromptly("other0")).containsExactly("127.0.0.2");
    assertThat(resolvePromptly("kv1")).containsExactly("unknown");
  }

  private List<InetAddress> addresses(String host) throws UnknownHostException {
    Integer last = zone.get(host);
    if (last == null) {
      throw new UnknownHostException(host);
    }
    return List.of(InetAddress.getByAddress(new byte[] {127, 0, 0, last.byteValue()}));
  }

  private Heard resolve(String host) {
    Heard heard = new Heard();
    hosts.resolve(host, lookUps::add, timers::add, heard);
    return heard;
  }

  private List<String> resolvePromptly(String host) {
    Heard heard = resolve(host);
    run(lookUps);
    run(timers);
    return heard.news;
  }

  private static void run(Deque<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }
}
