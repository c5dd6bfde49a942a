package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.pulse.PulseLinks;
import io.silkkv.raftsm.ratis.net.Connection;
import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Network;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Refusal;

/**
 * Sends the beats of the {@link Pulse}. They share the connection of heartbeats and votes. So they
 * find out when that is stuck or has ended, and keep it ready for an election. Thread-safe.
 */
record PulseCalls(Network network) implements PulseLinks {
  @Override
  public Link open(String peerId, Listener listener) {
    Connection connection = network.peer(peerId).control();
    Runnable unwatch = connection.whenEnded(_ -> listener.ended(false));
    return new Link() {
      @Override
      public void send(Beat beat) {
        var _ =
            connection
                .call(Method.BEAT, new Payload.Bytes(PulseCodec.encode(peerId, beat)))
                .whenComplete((echo, failure) -> {
                  if (failure == null) {
                    listener.echoed(PulseCodec.readEcho(echo));
                  } else {
                    listener.ended(Refusal.of(failure).kind() == Refusal.Kind.UNKNOWN_METHOD);
                  }
                });
      }

      @Override
      public void close() {
        unwatch.run();
      }
    };
  }

  @Override
  public void reconnect(String peerId) {
    network.peer(peerId).reconnect();
  }
}
