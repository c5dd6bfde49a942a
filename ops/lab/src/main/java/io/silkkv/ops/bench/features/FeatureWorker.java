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

/** The worker that has a client for each API of one system. */
public final class FeatureWorker {
  /** The worker as its parent calls it. */
  public interface Calls {
    double millis(Api api, FeatureRun.Task task) throws IOException, InterruptedException;
  }

  private final LongSupplier nanoClock;
  private final Map<Api, Store> stores = new EnumMap<>(Api.class);
  private final Store.Reference reference;

  /**
   * @param members their end points; of SilkKV, only the leader's
   * @param resp the end point for Redis' protocol, if there is one
   */
  public FeatureWorker(WorkerLoop.Parent parent, List<Api> apis, List<String> members, String resp)
      throws IOException {
    this.nanoClock = parent.nanoClock();
    String first = members.get(0);
    for (Api api : apis) {
      stores.put(
          api,
          switch (api) {
            case SDK -> new SdkStore(first);
            case GRPC -> new GrpcStore(new PlainChannels(Credentials.PLAINTEXT).channel(first));
            case GATEWAY, REDIS -> new RespStore(new RespConnection(resp, Store.TIMEOUT));
            case CLI -> new CommandStore(first);
            case ETCD -> EtcdStore.ofLeader(members);
          });
    }
    this.reference = (Store.Reference) store(apis.get(0));
  }

  public double millis(Api api, FeatureRun.Task task) throws IOException, InterruptedException {
    return new FeatureRun(task, store(api), reference, nanoClock).millis();
  }

  private Store store(Api api) {
    return Objects.requireNonNull(stores.get(api));
  }
}
