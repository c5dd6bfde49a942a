package io.silkkv.node.api;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.raftsm.ReplicaServer;
import java.util.Arrays;
import java.util.List;

/** The bytes of one {@link IoClass} since the node's start. */
public record Traffic(String name, long readBytes, long writtenBytes) {
  /** All that moved on the volume, by class. */
  public static List<Traffic> of(IoCounters io, ReplicaServer server) {
    return Arrays.stream(IoClass.values())
        .map(
            why ->
                new Traffic(
                    why.name(),
                    bytes(io, server, why, Direction.READ),
                    bytes(io, server, why, Direction.WRITE)))
        .toList();
  }

  /** What the file layer has counted, with what log and replication count themselves. */
  static long bytes(IoCounters io, ReplicaServer server, IoClass why, Direction direction) {
    long elsewhere = 0;
    if (direction == Direction.WRITE && why == IoClass.LOG) {
      elsewhere = server.loggedBytes();
    } else if (direction == Direction.WRITE && why == IoClass.REPLICATION) {
      elsewhere = server.replication().appendBytesSent();
    }
    return io.bytes(why, direction) + elsewhere;
  }

  /** The bytes that the disks have read and written. Replication is traffic of the network. */
  public static long diskBytes(IoCounters io, ReplicaServer server) {
    return of(io, server).stream()
        .filter(each -> !each.name().equals(IoClass.REPLICATION.name()))
        .mapToLong(each -> each.readBytes() + each.writtenBytes())
        .sum();
  }
}
