package io.silkkv.node.net.tls;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.TlsMode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reloads a node's certificates, and shows TLS in the log and in metrics. Thread-safe. */
public final class TlsWatch implements MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(TlsWatch.class);

  /** Different refusals that are logged per minute. All are counted. */
  private static final int LOGGED_REASONS = 32;

  private final NodeTls tls;
  private final AtomicLong reloads = new AtomicLong();
  private final Map<NodeTls.Port, AtomicLong> refusals =
      Stream.of(NodeTls.Port.values())
          .collect(Collectors.toUnmodifiableMap(port -> port, port -> new AtomicLong()));
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  /** Why the files on disk are not in use; empty when they are. Written by one reload at a time. */
  private volatile String problem = "";

  private TlsWatch(NodeTls tls) {
    this.tls = tls;
  }

  /** Loads Netty's native TLS, so it comes after the directory for native libraries is set. */
  public static TlsWatch start(NodeTls tls, long reloadMillis, ControlLoop loop) {
    TlsWatch watch = new TlsWatch(tls);
    if (tls.mode() != TlsMode.OFF) {
      LOG.info("tls.mode is {}; certificates expire: {}", tls.mode(), tls.expiries());
      tls.onRefusal(watch::refused);
      loop.blocking("certificates", Duration.ofMillis(reloadMillis), watch::reload);
      loop.every("refused peers", Duration.ofMinutes(1), watch.logged::clear);
    }
    return watch;
  }

  private void reload() {
    try {
      if (tls.reload()) {
        reloads.incrementAndGet();
        LOG.info("Reloaded the TLS files; certificates expire: {}", tls.expiries());
      }
      problem = "";
    } catch (RuntimeException e) {
      // Whatever a file makes a parser throw, it is told once.
      String found = String.valueOf(e.getMessage());
      if (!found.equals(problem)) {
        LOG.warn("Cannot reload the TLS files, the old ones stay in use: {}", found);
      }
      problem = found;
    }
  }

  private void refused(NodeTls.Refusal refusal) {
    Objects.requireNonNull(refusals.get(refusal.port())).incrementAndGet();
    if (logged.size() < LOGGED_REASONS && logged.add(refusal.port() + refusal.reason())) {
      LOG.warn(
          "Refused {} connection with {}: {}",
          label(refusal.port()),
          refusal.remote(),
          refusal.reason());
    }
  }

  private static String label(NodeTls.Port port) {
    return port.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    for (String file : List.of("cert", "ca", "client-ca")) {
      Gauge.builder("silkkv.tls.expiry.timestamp.seconds", () -> expiry(file))
          .description("When the first certificate of a file in use expires; NaN without the file")
          .tag("file", file)
          .register(registry);
    }
    Gauge.builder("silkkv.tls.reload.failing", () -> problem.isEmpty() ? 0 : 1)
        .description("1 while the files on disk are broken and older ones are in use")
        .register(registry);
    FunctionCounter.builder("silkkv.tls.reloads", reloads, AtomicLong::doubleValue)
        .description("Times that changed files were taken into use")
        .register(registry);
    Gauge.builder("silkkv.tls.plaintext.connections", tls::plaintextConnections)
        .description("Open plaintext connections to the client and Raft ports during a changeover")
        .register(registry);
    refusals.forEach((port, count) ->
        FunctionCounter.builder("silkkv.tls.refusals", count, AtomicLong::doubleValue)
            .description("Peers that were refused for their certificate or their lack of TLS")
            .tag("port", label(port))
            .register(registry));
  }

  private double expiry(String file) {
    Instant expiry = tls.expiries().get(file);
    return expiry == null ? Double.NaN : (double) expiry.getEpochSecond();
  }
}
