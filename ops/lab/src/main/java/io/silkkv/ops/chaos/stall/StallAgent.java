package io.silkkv.ops.chaos.stall;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs within a node, and stalls one thread for each connection to its socket. Thread-safe.
 *
 * <pre>
 * in  = seed:decimal LF     the stall lasts until the connection ends
 * out = LF                  the place is chosen, and the next thread there will stall
 *       [text LF]           which thread has stalled, and where
 * </pre>
 *
 * <p>A third of the stalls each hit the next thread that releases the lock of a Raft server, the
 * end of any {@code synchronized} block, and the start of any method. Locks get that weight because
 * what a thread has checked under one may no longer hold. The last two are drawn from the {@link
 * Places} that were passed before, however rarely.
 */
public final class StallAgent {
  private static final Kind ENTRIES = new Kind("entering");
  private static final Kind UNLOCKS = new Kind("after the lock in");

  /** The places of one kind. */
  private static final class Kind {
    private final String where;
    private final Set<String> passed = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Stall stall;

    Kind(String where) {
      this.where = where;
    }

    void pass(String method) {
      if (!passed.contains(method)) {
        passed.add(method);
      }
      Stall waiting = stall;
      if (waiting != null
          && waiting.hits().test(method)
          && waiting
              .hit()
              .complete(Thread.currentThread().getName() + " " + where + " " + method)) {
        // Ratis interrupts its threads, and that must not end the stall.
        waiting.over().join();
      }
    }
  }

  private record Stall(
      Predicate<String> hits, CompletableFuture<String> hit, CompletableFuture<Void> over) {}

  private StallAgent() {}

  /** Called by the JVM; the argument is the path of the socket. */
  public static void agentmain(String socket, Instrumentation jvm)
      throws IOException, UnmodifiableClassException {
    jvm.addTransformer(new Places(), true);
    jvm.retransformClasses(
        Arrays.stream(jvm.getAllLoadedClasses())
            .filter(type -> Places.areIn(type.getName().replace('.', '/')))
            .filter(jvm::isModifiableClass)
            .toArray(Class<?>[]::new));
    ServerSocketChannel server =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(socket));
    start(() -> serve(server));
  }

  /** A virtual thread would bring carriers and pollers, which count as the node's threads. */
  private static void start(Runnable task) {
    Thread.ofPlatform().name("stall-agent").daemon().start(task);
  }

  /** A hook of {@link Places}. */
  public static void entering(String method) {
    ENTRIES.pass(method);
  }

  /** A hook of {@link Places}. */
  public static void unlocked(String method) {
    UNLOCKS.pass(method);
  }

  private static void serve(ServerSocketChannel server) {
    while (true) {
      try (SocketChannel connection = server.accept()) {
        stall(
            new BufferedReader(Channels.newReader(connection, UTF_8)),
            new PrintWriter(Channels.newWriter(connection, UTF_8), true));
      } catch (SocketException reset) {
        // The stall began just as its connection ended, and its place was left unread.
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  private static void stall(BufferedReader in, PrintWriter out) throws IOException {
    SplittableRandom random = new SplittableRandom(Long.parseLong(in.readLine()));
    int third = random.nextInt(3);
    Kind kind = third == 2 ? ENTRIES : UNLOCKS;
    List<String> passed = kind.passed.stream().sorted().toList();
    Predicate<String> hits =
        third == 0 || passed.isEmpty()
            ? method -> method.startsWith("RaftServerImpl.")
            : passed.get(random.nextInt(passed.size()))::equals;
    Stall stall = new Stall(hits, new CompletableFuture<>(), new CompletableFuture<>());
    kind.stall = stall;
    try {
      out.println();
      // Not on the thread that stalls: if that is interrupted, it would close the channel.
      var _ = stall.hit().thenAcceptAsync(out::println, StallAgent::start);
      var _ = in.readLine();
    } finally {
      kind.stall = null;
      stall.over().complete(null);
    }
  }
}
