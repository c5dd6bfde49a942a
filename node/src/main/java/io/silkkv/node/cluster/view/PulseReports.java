package io.silkkv.node.cluster.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.raftsm.pulse.Liveness;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PeerReport;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last report that the pulse has brought from each peer. Thread-safe. */
final class PulseReports implements Pulse.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(PulseReports.class);

  /**
   * A report, as of the last echo.
   *
   * @param status the same object for as long as it does not change
   */
  record Report(PeerReport message, NodeStatus status, long roundTripNanos, long echoedAt) {
    Heard heard() {
      return new Heard(message.getDelays(), roundTripNanos);
    }
  }

  private final Pulse pulse;
  private final LongSupplier nanoTime;
  private final Runnable whenChanged;

  /** By peer id. Only the pulse's thread adds any. */
  private final Map<String, Report> reports = new ConcurrentHashMap<>();

  /**
   * @param whenChanged runs when a peer has another status, or is suspected; must not wait
   */
  PulseReports(Pulse pulse, LongSupplier nanoTime, Runnable whenChanged) {
    this.pulse = pulse;
    this.nanoTime = nanoTime;
    this.whenChanged = whenChanged;
  }

  /** Null for a peer that is suspected, has not reported yet, or runs a release without reports. */
  @Nullable Report of(String peerId) {
    return switch (pulse.liveness(peerId)) {
      case ALIVE, LATE -> pulse.isMute(peerId) ? null : reports.get(peerId);
      case UNKNOWN, SUSPECT -> null;
    };
  }

  /** Forgets the peers that neither the map nor the pulse knows any more. */
  void retain(Set<String> members) {
    reports.keySet().removeIf(peerId -> !members.contains(peerId) && of(peerId) == null);
  }

  @Override
  public void changed(String peerId, Liveness liveness) {
    if (liveness == Liveness.SUSPECT) {
      whenChanged.run();
    }
  }

  @Override
  public void echoed(String peerId, long roundTripNanos, byte @Nullable [] bytes) {
    Report before = reports.get(peerId);
    long now = nanoTime.getAsLong();
    if (bytes == null) {
      if (before != null) {
        reports.put(peerId, new Report(before.message, before.status, roundTripNanos, now));
      }
      return;
    }
    try {
      PeerReport message = PeerReport.parseFrom(bytes);
      ByteString status = message.getStatus();
      if (before != null && status.equals(before.message.getStatus())) {
        reports.put(peerId, new Report(message, before.status, roundTripNanos, now));
        return;
      }
      if (status.isEmpty()) {
        reports.remove(peerId);
      } else {
        reports.put(peerId, new Report(message, NodeStatus.parseFrom(status), roundTripNanos, now));
      }
    } catch (InvalidProtocolBufferException e) {
      LOG.warn("the report of peer {} cannot be read", peerId, e);
      reports.remove(peerId);
    }
    whenChanged.run();
  }
}
