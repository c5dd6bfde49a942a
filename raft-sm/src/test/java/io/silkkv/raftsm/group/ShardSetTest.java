package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.RoutedCommand;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ShardSetTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void aChangeThatComesAgainIsRefusedHoweverLate() throws IOException {
    try (History history = new History(new MemFileSystem())) {
      Set<Map.Entry<Long, LogEntry>> changes = new LinkedHashSet<>();
      for (int step = 0; step < 60; step++) {
        history.goOn(seeded.random(), 1);
        history.logs.forEach((group, log) ->
            log.stream()
                .filter(LogEntry.Change.class::isInstance)
                .forEach(entry -> changes.add(Map.entry(group, entry))));
        for (var change : changes) {
          assertThat(history.append(change.getKey(), change.getValue()))
              .containsExactly(new CommandResult.Moved());
        }
      }
      history.verify(history.leader);
    }
  }

  @Test
  void eachCommandOfAnEntryGetsTheResultOfItsOwnShard() throws IOException {
    try (History history = new History(new MemFileSystem())) {
      history.split(10);
      history.handOver(10);
      Command put = Command.of(new WriteBatch().put(Slice.utf8("k"), Slice.utf8("v")));
      var commands = Stream.of(4L, 2L, 5L, 4L).map(id -> new RoutedCommand(id, put)).toList();

      assertThat(history.append(2, new LogEntry.Commands(0, 0, commands)))
          .containsExactly(
              new CommandResult.Applied(1),
              new CommandResult.Applied(3),
              new CommandResult.Moved(),
              new CommandResult.Applied(2));
    }
  }

  @Test
  void itsBytesComeBackIntactOrNotAtAll() throws IOException {
    try (History history = new History(new MemFileSystem())) {
      history.goOn(seeded.random(), 30);
      ShardSet shardSet = history.leader.group(2).shardSet();
      byte[] bytes = shardSet.encode();

      assertThat(ShardSet.decode(2, bytes).entries())
          .containsExactlyInAnyOrderElementsOf(shardSet.entries());
      assertThat(ShardSet.decode(2, bytes).encode()).isEqualTo(bytes);
      assertThatThrownBy(() -> ShardSet.decode(3, bytes)).hasMessageContaining("group 3");
      for (int i = 0; i < bytes.length; i++) {
        byte[] flipped = bytes.clone();
        flipped[i] ^= 0x10;
        for (byte[] damaged : List.of(flipped, Arrays.copyOf(bytes, i))) {
          assertThatThrownBy(() -> ShardSet.decode(2, damaged))
              .isInstanceOf(EntryFormatException.class);
        }
      }
    }
  }
}
