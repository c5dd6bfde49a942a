package io.silkkv.raftsm.sim;

import io.silkkv.raftsm.pulse.PulseLinks;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The streams of a node's pulse in a {@link World}. A dead process refuses them, and a cut link
 * holds them until it is mended. Those between living nodes end too, now and then.
 */
final class ModelPulseLinks implements PulseLinks {
  private static final int TICKS_PER_RESET = 50;

  private final ModelConsensus node;
  private final World world;
  private final List<Stream> streams = new ArrayList<>();

  ModelPulseLinks(ModelConsensus node) {
    this.node = node;
    this.world = node.host.world();
  }

  @Override
  public Link open(String peerId, Listener listener) {
    Stream stream = new Stream(node.reachable(peerId), listener);
    streams.add(stream);
    return stream;
  }

  @Override
  public void reconnect(String peerId) {
    // No node moves.
  }

  void tick() {
    for (Stream stream : List.copyOf(streams)) {
      ModelConsensus peer = stream.peer;
      if (peer == null
          || (!stream.isCut(peer)
              && (stream.broken
                  || !peer.host.isAlive()
                  || peer.isClosed()
                  || world.random().nextInt(TICKS_PER_RESET) == 0))) {
        stream.end();
      }
    }
  }

  private final class Stream implements Link {
    private final @Nullable ModelConsensus peer;
    private final Listener listener;

    /** Whether it has lost a message. */
    private boolean broken;

    Stream(@Nullable ModelConsensus peer, Listener listener) {
      this.peer = peer;
      this.listener = listener;
    }

    boolean isCut(ModelConsensus other) {
      return world.isRaftCut(node.host, other.host)
          || world.isCut(node.host, other.host)
          || world.isCut(other.host, node.host);
    }

    @Override
    public void send(Beat beat) {
      if (peer == null || world.refusesPulses(peer.host)) {
        end();
      } else if (!broken) {
        broken =
            world.isRaftCut(node.host, peer.host)
                || !world.send(node.host, peer.host, () -> answer(peer, beat));
      }
    }

    private void answer(ModelConsensus asked, Beat beat) {
      if (!broken && !asked.isClosed()) {
        Echo echo = asked.pulse().answer(beat);
        broken = !world.send(asked.host, node.host, () -> listener.echoed(echo));
      }
    }

    void end() {
      if (streams.remove(this)) {
        listener.ended(false);
      }
    }

    @Override
    public void close() {
      streams.remove(this);
    }
  }
}
