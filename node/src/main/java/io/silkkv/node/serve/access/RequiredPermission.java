package io.silkkv.node.serve.access;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The permission that a gRPC method or an HTTP route needs of its caller. */
enum RequiredPermission {
  PUBLIC,
  /** Any user. The keys of a call are checked besides. */
  USER,
  MONITOR,
  ADMIN,
  NODE;

  private static final Map<String, RequiredPermission> NEEDED = new HashMap<>();

  /** A backup or an ingest makes thousands of these. Its other calls tell the audit log of it. */
  private static final Set<String> ROUTINE = new HashSet<>();

  static {
    need(PUBLIC, "", "", "livez", "readyz");
    need(MONITOR, "", "status", "events", "metrics");
    need(ADMIN, "", "slow");
    need(MONITOR, "", "console/cluster", "console/shards", "console/past");
    need(MONITOR, "silkkv.v1.Diagnostics", "GetRecording");
    need(NODE, "silkkv.v1.Console", "GetVitals");
    need(NODE, "silkkv.v1.PeerHealth", "GetDelays");
    need(NODE, "silkkv.v1.PeerCache", "Warm");
    need(NODE, "silkkv.v1.Founders", "Meet");
    need(PUBLIC, "grpc.health.v1.Health", "Check", "Watch");
    need(PUBLIC, "grpc.reflection.v1.ServerReflection", "ServerReflectionInfo");
    need(USER, "silkkv.v1.Kv", "Get", "BatchGet", "Write", "Scan", "Stream");
    need(USER, "silkkv.v1.Kv", "Commit", "SnapshotGet", "OpenView", "ReleaseView", "Estimate");
    need(USER, "silkkv.v1.Watch", "Stream");
    need(NODE, "silkkv.v1.History", "Keep", "Read");
    need(USER, "silkkv.v1.Admin", "GetShardMap");
    need(MONITOR, "silkkv.v1.Admin", "GetNodeStatus", "GetEvents", "RefreshShardMap");
    need(ADMIN, "silkkv.v1.Admin", "TransferLeadership", "ChangeReplicas", "CancelChange");
    need(ADMIN, "silkkv.v1.Admin", "SplitShard", "MergeShards", "HandOverShard");
    need(ADMIN, "silkkv.v1.Admin", "SetDraining", "ForgetNode", "ChangeEngineOptions", "Flush");
    need(ADMIN, "silkkv.v1.Admin", "RecordBackup");
    need(NODE, "silkkv.v1.Admin", "JoinCluster");
    need(MONITOR, "silkkv.v1.Placement", "ExplainPlacement");
    need(ADMIN, "silkkv.v1.Placement", "SetPlacementPaused", "ReleasePlacement", "ChangeSettings");
    need(NODE, "silkkv.v1.Placement", "GetFigures");

    need(USER, "silkkv.v1.Access", "WhoAmI");
    need(ADMIN, "silkkv.v1.Access", "GetRules", "ChangeRules", "CreateToken");
    need(NODE, "silkkv.v1.Access", "RefreshRules");
    need(ADMIN, "silkkv.v1.Backup", "Hold", "Export");
    routine("silkkv.v1.Backup", "Mark", "Pin", "Release", "Digest", "Read", "Renew", "Drop");
    routine("silkkv.v1.Backup", "Describe", "GetContinuity", "GetMarkers", "AddMarker");
    need(ADMIN, "silkkv.v1.Ingest", "Commit");
    routine("silkkv.v1.Ingest", "GetLimits", "Upload", "Discard");
    need(NODE, "silkkv.v1.Transfer", "GetRoster", "GetProgress", "ReadFile", "DigestFile");
    need(NODE, "silkkv.v1.Transfer", "OpenCheckpoint", "ReleaseCheckpoint", "CheckFile");
    need(MONITOR, "silkkv.v1.Transfer", "GetTime");
  }

  private static void need(RequiredPermission permission, String service, String... methods) {
    Stream.of(methods).forEach(method -> NEEDED.put(service + "/" + method, permission));
  }

  private static void routine(String service, String... methods) {
    need(ADMIN, service, methods);
    Stream.of(methods).forEach(method -> ROUTINE.add(service + "/" + method));
  }

  /** Of a full method name or a route. What is not listed is closed to all users. */
  static RequiredPermission of(String call) {
    return NEEDED.getOrDefault(call, NODE);
  }

  /** Whether its answer may hold keys that are none of the caller's. */
  static boolean isMasked(String call) {
    return of(call) == MONITOR || call.equals("silkkv.v1.Admin/GetShardMap");
  }

  /** Whether it is in the audit log even when it is allowed. */
  static boolean isAudited(String call) {
    return of(call) == ADMIN && !ROUTINE.contains(call);
  }
}
