package io.silkkv.ops.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Table;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.VolumeStatus;
import java.util.List;
import java.util.Locale;

/** The volumes of the nodes that have several. */
final class VolumeTable {
  private VolumeTable() {}

  /** Empty when no node has. */
  static String text(ClusterStatus status) {
    Table table =
        new Table("NODE", "VOLUME", "STATE", "FREE", "TABLES", "COPIES", "BANDWIDTH", "BUSY");
    boolean any = false;
    for (var node : status.nodes().entrySet()) {
      NodeStatus answer = node.getValue().status();
      for (VolumeStatus volume :
          answer == null ? List.<VolumeStatus>of() : answer.getVolumesList()) {
        any = true;
        table.row(
            node.getKey().nodeId(),
            volume.getPath(),
            volume.getState().toLowerCase(Locale.ROOT),
            ByteSize.rounded(volume.getDisk().getFreeBytes()),
            ByteSize.rounded(volume.getTableBytes()),
            ByteSize.rounded(volume.getCopyBytes()),
            volume.getDeviceRate() == 0 ? "-" : ByteSize.rounded(volume.getDeviceRate()) + "/s",
            Math.round(volume.getBusy() * 100) + "%");
      }
    }
    return any ? table.toString() : "";
  }

  static JsonArray json(NodeStatus node) {
    JsonArray volumes = new JsonArray();
    for (VolumeStatus volume : node.getVolumesList()) {
      JsonObject item = new JsonObject();
      item.addProperty("path", volume.getPath());
      item.addProperty("state", volume.getState());
      item.addProperty("total_bytes", volume.getDisk().getTotalBytes());
      item.addProperty("free_bytes", volume.getDisk().getFreeBytes());
      item.addProperty("table_bytes", volume.getTableBytes());
      item.addProperty("copy_bytes", volume.getCopyBytes());
      item.addProperty("device_rate", volume.getDeviceRate());
      item.addProperty("busy", volume.getBusy());
      volumes.add(item);
    }
    return volumes;
  }
}
