package io.silkkv.ops.it;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvWatch;
import io.silkkv.client.ReadMode;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.WatchOptions;
import io.silkkv.client.WatchToken;
import io.silkkv.client.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;

/** Uses each kind of call of a release's SDK, and runs with nothing but that. */
final class SdkApplication {
  static final String PRINTS =
      """
      applied true, then false
      across shards true, with its version true
      counted 3
      touched true, with a TTL true
      copy b
      keys 3
      missed [feed/0, feed/2, feed/3]
      """;

  private SdkApplication() {}

  /** {@code ENDPOINTS WATCH-TOKEN}, of a cluster with {@link SampleFeatures}. */
  public static void main(String[] args) throws Exception {
    try (KvClient client =
        KvClient.builder()
            .endpoints(List.of(args[0].split(",", -1)))
            .deadline(Duration.ofMinutes(1))
            .build()) {
      boolean first = client.write(KvBatch.create().ifAbsent("sdk/a").put("sdk/a", "a")).applied();
      boolean again = client.write(KvBatch.create().ifAbsent("sdk/a").delete("sdk/a")).applied();
      System.out.println("applied " + first + ", then " + again);
      WriteResult far = client.write(KvBatch.create().put("!first", "1").put("~last", "1"));
      boolean same = far.version() == client.get("~last").orElseThrow().version();
      System.out.println("across shards " + far.applied() + ", with its version " + same);
      System.out.println("counted " + client.async().increment("sdk/count", 3).join());
      client.put("sdk/b", "b", Duration.ofHours(1));
      boolean touched = client.touch("sdk/a", Duration.ofHours(1));
      boolean mortal = client.get("sdk/a").orElseThrow().timeLeft().isPresent();
      System.out.println("touched " + touched + ", with a TTL " + mortal);
      KvClient anywhere = client.reading(ReadMode.ANY_REPLICA);
      System.out.println("copy " + anywhere.get("sdk/b").orElseThrow().valueText());
      System.out.println("keys " + client.count(ScanOptions.prefix("sdk/")));

      TreeSet<String> missed = new TreeSet<>();
      WatchToken token = WatchToken.parse(args[1]);
      try (KvWatch watch = client.watch(WatchOptions.prefix("feed/").after(token))) {
        while (missed.size() < 3) {
          watch.next().changes().forEach(change -> missed.add(change.keyText()));
        }
      }
      System.out.println("missed " + missed);
    }
  }
}
