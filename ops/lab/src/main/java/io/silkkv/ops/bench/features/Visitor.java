package io.silkkv.ops.bench.features;

import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.bench.frame.WorkerLoop;
import io.silkkv.ops.bench.generator.RespConnection;
import io.silkkv.ops.bench.system.PlainChannels;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/** The worker that has a client for each door of one system. */
public final class Visitor {
  /** The worker as its parent calls it. */
  public interface Calls {
    double millis(Door door, Exercise.Task task) throws IOException, InterruptedException;
  }

  private final LongSupplier nanoClock;
  private final Map<Door, Store> stores = new EnumMap<>(Door.class);
  private final Store.Reference reference;

  /**
   * @param members their end points; of SilkKV, only the leader's
   * @param resp the end point for Redis' protocol, if there is one
   */
  public Visitor(WorkerLoop.Parent parent, List<Door> doors, List<String> members, String resp)
      throws IOException {
    this.nanoClock = parent.nanoClock();
    String first = members.get(0);
    for (Door door : doors) {
      stores.put(
          door,
          switch (door) {
            case SDK -> new SdkStore(first);
            case GRPC -> new GrpcStore(new PlainChannels(Credentials.PLAINTEXT).channel(first));
            case GATEWAY, REDIS -> new RespStore(new RespConnection(resp, Store.PATIENCE));
            case CLI -> new CommandStore(first);
            case ETCD -> EtcdStore.ofLeader(members);
          });
    }
    this.reference = (Store.Reference) store(doors.get(0));
  }

  public double millis(Door door, Exercise.Task task) throws IOException, InterruptedException {
    return new Exercise(task, store(door), reference, nanoClock).millis();
  }

  private Store store(Door door) {
    return Objects.requireNonNull(stores.get(door));
  }
}
