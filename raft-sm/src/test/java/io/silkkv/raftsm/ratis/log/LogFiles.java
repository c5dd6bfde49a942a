package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/** A log as Ratis writes it: closed files of ten entries from 100 on, and one that is open. */
public final class LogFiles {
  static final Path LOG = Path.of("/data/raft/group/current");
  static final int PADDING = 2_000;

  private final MemFileSystem files;
  private final RandomGenerator random;

  public LogFiles(MemFileSystem files, RandomGenerator random) throws IOException {
    this.files = files;
    this.random = random;
    files.createDirectories(LOG);
  }

  /** Files 100-109, 110-119, 120-129 and an open one with 130 to 134. */
  LogFiles usual() throws IOException {
    closed(100, 109);
    closed(110, 119);
    closed(120, 129);
    open(130, 134);
    files.syncDirectory(LOG);
    return this;
  }

  /** Where each entry begins, and where the last one ends. */
  List<Long> closed(long first, long last) throws IOException {
    return write("log_" + first + "-" + last, first, last, 3, 0);
  }

  public List<Long> open(long first, long last) throws IOException {
    return write("log_inprogress_" + first, first, last, 3, PADDING);
  }

  List<Long> write(String name, long first, long last, long term, int padding) throws IOException {
    List<Long> starts = new ArrayList<>();
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
    for (long index = first; index <= last; index++) {
      starts.add((long) all.size());
      byte[] data = new byte[1 + random.nextInt(600)];
      random.nextBytes(data);
      all.write(
          framed(
              LogEntryProto.newBuilder()
                  .setTerm(term)
                  .setIndex(index)
                  .setStateMachineLogEntry(
                      StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                  .build()));
    }
    starts.add((long) all.size());
    all.write(new byte[padding]);
    put(LOG.resolve(name), all.toByteArray());
    return starts;
  }

  /** A closed file that holds nothing but a configuration. */
  void configuration(long index, String... voters) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
    all.write(framed(configurationEntry(index, voters)));
    put(LOG.resolve("log_" + index + "-" + index), all.toByteArray());
  }

  /** What Ratis stores when a configuration is applied. */
  void storedConfiguration(String... voters) throws IOException {
    put(LOG.resolve("raft-meta.conf"), configurationEntry(0, voters).toByteArray());
  }

  static LogEntryProto configurationEntry(long index, String... voters) {
    RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
    for (String voter : voters) {
      configuration.addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(voter)));
    }
    return LogEntryProto.newBuilder()
        .setTerm(3)
        .setIndex(index)
        .setConfigurationEntry(configuration)
        .build();
  }

  public static byte[] framed(LogEntryProto entry) throws IOException {
    ByteArrayOutputStream framed = new ByteArrayOutputStream();
    CodedOutputStream coded = CodedOutputStream.newInstance(framed);
    coded.writeUInt32NoTag(entry.getSerializedSize());
    entry.writeTo(coded);
    coded.flush();
    CRC32C crc = new CRC32C();
    crc.update(framed.toByteArray());
    new DataOutputStream(framed).writeInt((int) crc.getValue());
    return framed.toByteArray();
  }

  void put(Path path, byte[] bytes) throws IOException {
    try (WritableFile file = files.create(path, IoClass.LOG)) {
      file.write(ByteBuffer.wrap(bytes));
      file.sync();
    }
    files.syncDirectory(LOG);
  }

  void flip(String name, long at) throws IOException {
    files.corrupt(LOG.resolve(name), at, 1 << random.nextInt(8));
  }

  void truncate(String name, long size) throws IOException {
    files.truncate(LOG.resolve(name), size);
  }

  long size(String name) throws IOException {
    return files.size(LOG.resolve(name));
  }

  void delete(String name) throws IOException {
    files.delete(LOG.resolve(name));
    files.syncDirectory(LOG);
  }

  static List<String> names(FileSystem files) throws IOException {
    return Segment.in(files, LOG).stream().map(Segment::name).toList();
  }
}
