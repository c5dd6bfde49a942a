package io.silkkv.client;

import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WatchGrpc;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchResponse;
import io.silkkv.v1.WatchUpdate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The gRPC stream that carries a client's watches at one node. It ends with its last watch.
 * Confined to the I/O thread.
 */
final class WatchStream extends ClientCall.Listener<WatchResponse> {
  /** A node sends a message at least so often. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String address;
  private final NodeStream node;
  private final ManagedChannel channel;
  private final TransferTime transfer;
  private final ClientCall<WatchRequest, WatchResponse> call;
  private final WatchStreams streams;
  private final Map<Long, WatchDriver> runs = new LinkedHashMap<>();
  private long lastId;
  private boolean ended;

  /** When the node was last heard, or the stream was opened. */
  private long heardNanos;

  /** Once in each silence, and not before the first message: the handshakes may take long. */
  private boolean mayScout;

  /** The transfer time of the connection when the node was heard. */
  private long transferNanos;

  private WatchStream(String address, NodeStream node, WatchStreams streams) {
    this.address = address;
    this.node = node;
    this.channel = node.channel();
    this.transfer = node.transfer();
    this.transferNanos = transfer.totalNanos();
    this.streams = streams;
    this.heardNanos = streams.now();
    // An update is as large as all that one log entry has changed.
    this.call =
        channel.newCall(
            WatchGrpc.getStreamMethod(),
            transfer.options().withMaxInboundMessageSize(Integer.MAX_VALUE));
  }

  static WatchStream open(String address, NodeStream node, WatchStreams streams) {
    WatchStream stream = new WatchStream(address, node, streams);
    stream.call.start(stream, new Metadata());
    stream.call.request(1);
    return stream;
  }

  String address() {
    return address;
  }

  /** The stream of calls whose connection it shares. */
  NodeStream node() {
    return node;
  }

  /** Returns the id of the watch here. */
  long add(WatchDriver run) {
    runs.put(++lastId, run);
    return lastId;
  }

  /** What waits in gRPC is bounded: a watch opens once, and grants credit only for what it got. */
  void send(WatchRequest request) {
    if (!ended) {
      call.sendMessage(request);
    }
  }

  void cancel(long id) {
    runs.remove(id);
    send(WatchRequest.newBuilder().setWatchId(id).setCancel(true).build());
    endIfEmpty();
  }

  /** For how long the node has owed a message, without the link's time; negative before that. */
  long overdueNanos(long now) {
    return now - heardNanos - PERIOD_NANOS - (transfer.totalNanos() - transferNanos);
  }

  boolean mayScout() {
    return mayScout;
  }

  void markScouted() {
    mayScout = false;
  }

  boolean heardSince(long nanos) {
    return heardNanos - nanos > 0;
  }

  /** Its watches resume elsewhere, and the next stream to this node gets a new connection. */
  void giveUp() {
    streams.avoid(address);
    end(KvErrors.refused(Reason.UNAVAILABLE, "the node at " + address + " is silent"));
    channel.enterIdle();
  }

  @Override
  public void onMessage(WatchResponse response) {
    heardNanos = streams.now();
    mayScout = true;
    transferNanos = transfer.totalNanos();
    for (WatchUpdate update : response.getUpdatesList()) {
      WatchDriver run = runs.get(update.getWatchId());
      if (run != null && update.hasError()) {
        refused(run, update);
      } else if (run != null) {
        if (update.hasOpened()) {
          streams.served(this, run);
        }
        run.take(update);
      }
    }
    if (!ended) {
      call.request(1);
    }
  }

  private void refused(WatchDriver run, WatchUpdate update) {
    ErrorDetail error = update.getError();
    streams.avoid(address);
    if (error.getReason() == Reason.UNAUTHENTICATED) {
      // The files may hold newer credentials, which only a new stream sends.
      end(error);
    } else {
      if (RetryPolicy.mayBeOfTheNode(error.getReason()) || error.getReason() == Reason.OVERLOADED) {
        streams.refused(this, run);
      }
      runs.remove(update.getWatchId());
      endIfEmpty();
      run.failed(error);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (ended) {
      return;
    }
    streams.avoid(address);
    ErrorDetail denial = Denials.find(address, status.asException(trailers));
    String why = KvErrors.fromStatus(status.asException(trailers)).getMessage();
    if (denial != null) {
      end(denial);
    } else {
      runs.values().forEach(run -> streams.unserved(this, run, 0));
      end(KvErrors.refused(Reason.UNAVAILABLE, "the connection to " + address + " ended: " + why));
    }
  }

  private void endIfEmpty() {
    if (runs.isEmpty() && !ended) {
      end(ErrorDetail.getDefaultInstance());
    }
  }

  /** Its watches resume elsewhere, if the reason allows that. */
  void end(ErrorDetail why) {
    ended = true;
    call.cancel("its watches have ended", null);
    streams.ended(this);
    List<WatchDriver> left = List.copyOf(runs.values());
    runs.clear();
    left.forEach(run -> run.failed(why));
  }
}
