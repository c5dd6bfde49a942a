package io.silkkv.ops.chaos.cluster;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;

/** The addresses {@code 172.29.third.0/24} of a network of containers. */
record Subnet(int third) {
  static final Subnet FIRST = new Subnet(238);
  private static final int LAST = 253;

  /** Makes a network with a range of addresses. */
  @FunctionalInterface
  interface Creation {
    String create(String range) throws IOException, InterruptedException;
  }

  /**
   * Makes a network in the first range that the engine has free. Another run may hold one, and so
   * does a run that was killed.
   */
  static Subnet firstFree(Creation creation) throws IOException, InterruptedException {
    for (int third = FIRST.third; third <= LAST; third++) {
      Subnet subnet = new Subnet(third);
      try {
        String unused = creation.create(subnet.address(0) + "/24");
        return subnet;
      } catch (OpsException e) {
        if (!String.valueOf(e.getMessage()).contains("overlaps")) {
          throw e;
        }
      }
    }
    throw new OpsException(
        ExitCode.UNAVAILABLE,
        "other networks use all addresses from "
            + FIRST.address(0)
            + " to "
            + new Subnet(LAST).address(255)
            + "; remove the containers and networks named silkkv-chaos-* that killed runs left");
  }

  String address(int host) {
    return "172.29." + third + "." + host;
  }
}
