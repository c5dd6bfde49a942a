package io.silkkv.raftsm.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TermFileTest {
  private final FileSystem disk = new LocalFileSystem(new IoCounters());
  private final List<Runnable> syncs = new ArrayList<>();

  @TempDir Path group;

  private TermFile terms;

  @BeforeEach
  void startOnAFileOfRatis() throws IOException {
    Files.createDirectories(group.resolve(RaftMeta.CURRENT));
    Files.writeString(RaftMeta.file(group), "#a date\nterm=8\nvotedFor=n3\n");
    terms = new TermFile(disk, group, "n1", vote(8, "n3"));
    terms.persist(vote(9, "a-longer-name"));
  }

  private static RaftStorageMetadata vote(long term, String candidate) {
    return RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(candidate));
  }

  private Object inode() throws IOException {
    return Files.readAttributes(RaftMeta.file(group), BasicFileAttributes.class).fileKey();
  }

  @Test
  void aVoteIsInTheSameFileAtOnceAndIsSyncedOnceAtTheNextTick() throws IOException {
    Object before = inode();

    terms.persist(vote(10, "n2"));

    assertThat(RaftMeta.read(disk, group)).isEqualTo(new Vote(10, "n2"));
    assertThat(inode()).isEqualTo(before);
    terms.tick(syncs::add);
    terms.tick(syncs::add);
    assertThat(syncs).hasSize(1);
  }

  @Test
  void anyNameIsReadBack() throws IOException {
    long term = 10;
    for (String name : List.of("", "n1", " a\\b=c:#\n", "knöt", "n".repeat(600), "n2")) {
      terms.persist(vote(++term, name));
      assertThat(RaftMeta.read(disk, group)).isEqualTo(new Vote(term, name));
    }
  }

  @Test
  void whereNoFileCanBeWrittenAReplicaVotesButDoesNotCampaign() throws IOException {
    Files.createDirectories(RaftMeta.draft(group).resolve("full"));

    terms.persist(vote(10, "n2"));

    assertThatThrownBy(() -> terms.persist(vote(11, "n1"))).isInstanceOf(IOException.class);
    assertThat(RaftMeta.read(disk, group)).isEqualTo(new Vote(10, "n2"));
    assertThat(terms.getMetadata()).isEqualTo(vote(10, "n2"));
  }
}
