package io.silkkv.ops.bench.cluster;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.WorkerLoop;
import java.nio.file.Path;
import java.util.List;

/** The worker that is one server of RheaKV. */
public final class RheaNode {
  /**
   * @param members host:port of all servers, this one included
   * @param splitAt first keys of all regions but the first
   */
  public RheaNode(
      WorkerLoop.Parent parent,
      Path dir,
      String address,
      List<String> members,
      List<String> splitAt) {
    DefaultRheaKVStore store = new DefaultRheaKVStore();
    if (!store.init(RheaOptions.server(dir, address, members, splitAt))) {
      throw new OpsException(
          ExitCode.FAULT,
          "RheaKV did not start in "
              + dir
              + " at "
              + address
              + "; why is in its log (keep it with --dir)");
    }
    parent.note("RheaKV listens at %s", address);
  }
}
