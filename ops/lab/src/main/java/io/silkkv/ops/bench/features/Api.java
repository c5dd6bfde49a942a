package io.silkkv.ops.bench.features;

import io.silkkv.ops.bench.system.SilkVariants;
import java.util.List;
import java.util.stream.Stream;

/** The columns of the table: the interfaces of SilkKV, and its peers. */
public enum Api {
  SDK("SDK", SilkVariants.RESP),
  GRPC("gRPC", SilkVariants.RESP),
  GATEWAY("Gateway", SilkVariants.RESP),
  CLI("Command line", SilkVariants.RESP),
  ETCD("etcd", "etcd"),
  REDIS("Redis", "redis");

  final String title;
  private final String system;

  Api(String title, String system) {
    this.title = title;
    this.system = system;
  }

  /** The servers behind it. */
  public String system() {
    return system;
  }

  /** The first one also prepares and checks the data of the others. */
  static List<Api> of(String system) {
    return Stream.of(values()).filter(api -> api.system.equals(system)).toList();
  }
}
