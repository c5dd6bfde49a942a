package io.silkkv.node.sim;

import com.google.protobuf.ByteString;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.AccessGrpc;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.PrefixGrant;
import io.silkkv.v1.Reason;
import java.util.List;
import java.util.function.Consumer;

/**
 * Where access control is on, grants a user a prefix and revokes it in turn. Each node that has
 * confirmed a change must obey it from then on, also after a restart.
 */
final class Users implements Workload {
  static final String GUEST = "guest";

  private static final ByteString KEY = ByteString.copyFromUtf8("g~guest");
  private static final int READS_PER_CHANGE = 4;

  private final SimulatedCluster cluster;
  private final World world;
  private final Host guest;
  private int round;
  private boolean stopped;

  Users(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.guest = new Host(world, GUEST, 1);
  }

  @Override
  public void start(Runnable reshape) {
    if (cluster.config.get(Setting.ACCESS_ENFORCE)) {
      var user = ChangeRulesRequest.newBuilder();
      user.getAddUserBuilder().setUser(GUEST).addRoles(GUEST);
      Runnable addUser = () -> change(user, added -> grant());
      change(ChangeRulesRequest.newBuilder().setAddRole(GUEST), added -> addUser.run());
    }
  }

  /** Each round has its own prefix, because a change that has timed out may still be applied. */
  private ByteString prefix() {
    return KEY.concat(ByteString.copyFromUtf8(round + "/"));
  }

  private ChangeRulesRequest.RoleGrant.Builder permission() {
    return ChangeRulesRequest.RoleGrant.newBuilder()
        .setRole(GUEST)
        .setGrant(PrefixGrant.newBuilder().setPrefix(prefix()).setRead(true));
  }

  private void grant() {
    round++;
    change(
        ChangeRulesRequest.newBuilder().setGrantPrefix(permission()),
        informed -> read(informed, true, READS_PER_CHANGE, this::revoke));
  }

  private void revoke() {
    change(
        ChangeRulesRequest.newBuilder().setRevokePrefix(permission()),
        informed -> read(informed, false, READS_PER_CHANGE, this::grant));
  }

  /**
   * @param done gets the nodes that have confirmed it; none if an earlier attempt had succeeded
   */
  private void change(ChangeRulesRequest.Builder request, Consumer<List<String>> done) {
    List<String> members = cluster.map().nodes().stream().map(NodeInfo::nodeId).toList();
    cluster.call(
        AccessGrpc.getChangeRulesMethod(),
        request.build(),
        answer ->
            done.accept(
                members.stream()
                    .filter(node -> !answer.getUnreachedNodeIdsList().contains(node))
                    .toList()),
        error -> {
          if (error.getReason() == Reason.INVALID_ARGUMENT) {
            later(() -> done.accept(List.of()));
          } else {
            later(() -> change(request, done));
          }
        });
  }

  private void read(List<String> nodes, boolean allowed, int left, Runnable done) {
    if (left == 0 || nodes.isEmpty()) {
      done.run();
      return;
    }
    String node = world.any(nodes);
    Consumer<Boolean> judge =
        wrong -> {
          if (wrong) {
            world.found(node + " ignores that a prefix was " + (allowed ? "granted" : "revoked"));
          }
          later(() -> read(nodes, allowed, left - 1, done));
        };
    cluster.call(
        cluster.connect(guest, node),
        KvGrpc.getGetMethod(),
        GetRequest.newBuilder().setKey(prefix()).build(),
        answer -> judge.accept(!allowed),
        error -> judge.accept(allowed && error.getReason() == Reason.PERMISSION_DENIED));
  }

  private void later(Runnable step) {
    if (!stopped) {
      world.after(world.between(1, 3_000), step);
    }
  }

  @Override
  public void stop() {
    stopped = true;
  }
}
