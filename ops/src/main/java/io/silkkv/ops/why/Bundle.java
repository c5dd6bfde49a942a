package io.silkkv.ops.why;

import com.google.protobuf.TextFormat;
import io.silkkv.node.observe.diagnosis.ClusterMembers;
import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.node.serve.access.KeyMask;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.status.ClusterStatus;
import io.silkkv.ops.status.StatusJson;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Recording;
import io.silkkv.v1.WhyReport;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A zip file for a bug report: the answer, the status, and each node's settings and recording. It
 * shows keys as logs do.
 */
final class Bundle {
  /** Read at a time, so that nodes need not merge intervals. */
  private static final Duration PART = Duration.ofHours(1);

  private static final int MAX_ITEMS = 2_000;

  private final ZipOutputStream zip;

  private Bundle(ZipOutputStream zip) {
    this.zip = zip;
  }

  /**
   * Writes a new file, which only its owner may read.
   *
   * @throws OpsException when the file exists or cannot be written
   */
  static void write(
      Path file,
      TimeRange range,
      ShardMap map,
      ClusterStatus status,
      Inquiry.Source nodes,
      Clock clock) {
    // At the source, because the report's sentences quote keys too.
    Inquiry.Source concealed =
        (node, request) ->
            nodes
                .recording(node, request)
                .thenApply(each ->
                    new Inquiry.Answer(KeyMask.concealed(each.recording()), each.askedMillis()));
    var inquiry = new Inquiry(ClusterMembers.of(map), concealed, clock, true);
    WhyReport report = inquiry.why(range.fromMillis(), range.toMillis());
    try {
      var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
      OutputStream out = Files.newOutputStream(Files.createFile(file, mode));
      try (var zip = new ZipOutputStream(new BufferedOutputStream(out))) {
        new Bundle(zip).fill(report, status, inquiry);
      } catch (IOException e) {
        Files.deleteIfExists(file);
        throw e;
      }
    } catch (FileAlreadyExistsException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--bundle " + file + " exists; delete it or choose another name", e);
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--bundle " + file + " cannot be written: " + UserFiles.reason(e), e);
    }
  }

  private void fill(WhyReport report, ClusterStatus status, Inquiry inquiry) throws IOException {
    add("why.txt", new WhyText(ZoneId.of("UTC")).report(report));
    add("why.json", WhyJson.report(report));
    add("status.json", StatusJson.concealed(status) + "\n");
    long end = report.getToMillis();
    var settings = GetRecordingRequest.newBuilder().setWithSettings(true);
    for (var node : inquiry.read(end, end, settings).entrySet()) {
      StringBuilder lines = new StringBuilder();
      new TreeMap<>(node.getValue().getSettingsMap())
          .forEach((key, value) -> lines.append(key).append('=').append(value).append('\n'));
      if (!lines.isEmpty()) {
        add(folder(node.getKey()) + "settings.txt", lines.toString());
      }
    }
    var wanted =
        GetRecordingRequest.newBuilder().setMostIntervals(MAX_ITEMS).setMostSlowCalls(MAX_ITEMS);
    for (long from = report.getFromMillis(); from < end; from += PART.toMillis()) {
      Map<String, Recording> part =
          inquiry.read(from, Math.min(end, from + PART.toMillis()), wanted);
      String name = Instant.ofEpochMilli(from).toString().replaceAll("[-:]|\\.\\d+", "");
      for (var node : part.entrySet()) {
        if (node.getValue().getIntervalsCount() + node.getValue().getEventsCount() > 0) {
          add(
              folder(node.getKey()) + "recording-" + name + ".txtpb",
              TextFormat.printer().printToString(node.getValue()));
        }
      }
    }
  }

  /** Whatever a node is called, its files unpack below this folder. */
  private static String folder(String nodeId) {
    return "node-" + nodeId.replaceAll("[^\\w.-]", "_") + "/";
  }

  private void add(String name, String text) throws IOException {
    zip.putNextEntry(new ZipEntry(name));
    zip.write(text.getBytes(StandardCharsets.UTF_8));
    zip.closeEntry();
  }
}
