package io.silkkv.node.cluster.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import io.silkkv.v1.ClientLoad;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the clients that give this node the most work, from a sample of their calls. A call's
 * chance grows with its work, so a few large values are seen among many small ones. A call that is
 * not drawn allocates nothing and writes no shared memory. Thread-safe; the lock is a leaf.
 */
public final class ClientLoads {
  // What costs a node about as much as one small call.
  private static final int BYTES_PER_WORK = 4096;
  private static final int KEYS_PER_WORK = 32;

  /** After so many samples, the stride doubles. */
  private static final int SAMPLES_PER_STRIDE = 64;

  private static final int MAX_SAMPLES = 32 * SAMPLES_PER_STRIDE;
  private static final int PREFIX_BYTES = 48;
  private static final String SEPARATORS = "/:|#._-";

  /** An address or a prefix stands for a client's calls if it has this share of their work. */
  private static final double MAJORITY = 2.0 / 3;

  /**
   * A call that was drawn.
   *
   * @param user empty for none
   * @param address as {@code host:port}
   * @param kind as in {@link ClientLoad}
   */
  public record Call(
      String user, String address, String kind, ByteString key, long bytes, long work) {}

  /** A call that stands for a number of calls. */
  private record Sample(Call call, double calls) {
    String host() {
      return call.address.substring(0, Math.max(0, call.address.lastIndexOf(':')));
    }

    String source() {
      return call.kind + (call.user.isEmpty() ? " from " + host() : " of " + call.user);
    }

    double work() {
      return calls * (double) call.work;
    }
  }

  /**
   * The calls of a period of time.
   *
   * @param work of all clients
   */
  public record Heaviest(double work, List<ClientLoad> clients) {}

  /** The work for which one call is drawn; a power of two. Written under the lock. */
  private volatile long stride = 1;

  @GuardedBy("this")
  private List<Sample> samples = new ArrayList<>();

  /** The work of a call, in small calls. */
  public static long work(long bytes, long keys) {
    return 1 + bytes / BYTES_PER_WORK + keys / KEYS_PER_WORK;
  }

  /**
   * Whether to {@link #add} a call.
   *
   * @param lot any number that differs between calls; a hash of it takes the place of chance
   */
  public boolean draws(long lot, long work) {
    long hash = lot * 0x9E37_79B9_7F4A_7C15L;
    hash = (hash ^ (hash >>> 32)) * 0xBF58_476D_1CE4_E5B9L;
    return ((hash >>> 32) & (stride - 1)) < work;
  }

  public synchronized void add(Call call) {
    if (samples.size() == MAX_SAMPLES) {
      return;
    }
    long drawnAt = stride;
    // A copy, because the key may share its array with a whole request.
    byte[] start = call.key.substring(0, Math.min(call.key.size(), PREFIX_BYTES)).toByteArray();
    Call kept =
        new Call(
            call.user, call.address, call.kind, ByteString.copyFrom(start), call.bytes, call.work);
    samples.add(new Sample(kept, Math.max(1, (double) drawnAt / (double) call.work)));
    if (samples.size() % SAMPLES_PER_STRIDE == 0) {
      stride = 2 * drawnAt;
    }
  }

  /** Those since the last call, the very heaviest first. */
  public Heaviest take(int most) {
    List<Sample> taken = takeSamples();
    Map<String, List<Sample>> sources =
        taken.stream()
            .collect(Collectors.groupingBy(Sample::source, TreeMap::new, Collectors.toList()));
    return new Heaviest(
        workOf(taken),
        sources.values().stream()
            .sorted(Comparator.comparingDouble(ClientLoads::workOf).reversed())
            .limit(most)
            .map(ClientLoads::load)
            .toList());
  }

  private synchronized List<Sample> takeSamples() {
    List<Sample> taken = samples;
    samples = new ArrayList<>();
    stride = Long.highestOneBit(Math.max(1, (long) workOf(taken) / SAMPLES_PER_STRIDE));
    return taken;
  }

  private static double workOf(List<Sample> calls) {
    return calls.stream().mapToDouble(Sample::work).sum();
  }

  private static ClientLoad load(List<Sample> calls) {
    return ClientLoad.newBuilder()
        .setUser(calls.get(0).call.user)
        .setKind(calls.get(0).call.kind)
        .setClient(
            ofMost(calls, each -> Stream.of(each.host(), each.call.address).distinct())
                .max(Comparator.comparingInt(String::length))
                .orElse(""))
        .setPrefix(
            ofMost(calls, each -> prefixes(each.call.key))
                .max(Comparator.comparingInt(ByteString::size))
                .map(KeyText::format)
                .orElse(""))
        .setCalls(Math.round(calls.stream().mapToDouble(Sample::calls).sum()))
        .setBytes(
            Math.round(
                calls.stream().mapToDouble(each -> each.calls * (double) each.call.bytes).sum()))
        .setWork(Math.round(workOf(calls)))
        .build();
  }

  /** The traits that most of the work has. */
  private static <T> Stream<T> ofMost(List<Sample> calls, Function<Sample, Stream<T>> traits) {
    Map<T, Double> work = new HashMap<>();
    calls.forEach(
        each -> traits.apply(each).forEach(trait -> work.merge(trait, each.work(), Double::sum)));
    double least = MAJORITY * workOf(calls);
    return work.entrySet().stream().filter(each -> each.getValue() >= least).map(Map.Entry::getKey);
  }

  private static Stream<ByteString> prefixes(ByteString key) {
    return IntStream.range(0, key.size())
        .filter(at -> SEPARATORS.indexOf(key.byteAt(at)) >= 0)
        .mapToObj(at -> key.substring(0, at + 1));
  }
}
