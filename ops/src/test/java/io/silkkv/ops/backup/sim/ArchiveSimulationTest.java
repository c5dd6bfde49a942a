package io.silkkv.ops.backup.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dsilkkv.simulate=SEED} repeats one run, and prints its trace. */
class ArchiveSimulationTest {
  @TempDir Path scratch;

  @Test
  void everyPromiseHolds() throws InterruptedException {
    Long only = Long.getLong("silkkv.simulate");
    if (only == null) {
      simulate(Seeded.ofThisRun() * 100_000, Rounds.of(24), line -> {});
    } else {
      simulate(only, 1, System.out::println);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"files", "changes", "backups"})
  void aFollowerBuildsNoPointsOnKnownDamage(String folder) throws InterruptedException {
    var simulation = new ArchiveSimulation(Seeded.ofThisRun(), scratch, line -> {});
    assertThat(simulation.runWithRot(folder).findings).isEmpty();
  }

  @Test
  @Tag("soak")
  void alsoForManySeeds() throws InterruptedException {
    simulate(Seeded.ofThisRun() * 100_000 + 50_000, Rounds.of(500), line -> {});
  }

  @Test
  @Tag("soak")
  void oneSeedGivesOneTrace() throws InterruptedException {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    var _ = new ArchiveSimulation(Seeded.ofThisRun(), scratch, first::add).run();
    var unusedAgain = new ArchiveSimulation(Seeded.ofThisRun(), scratch, second::add).run();

    assertThat(second).hasSizeGreaterThan(50).isEqualTo(first);
  }

  private void simulate(long first, int seeds, Consumer<String> trace) throws InterruptedException {
    Map<String, List<String>> findings = new TreeMap<>();
    int restores = 0;
    for (int i = 0; i < seeds; i++) {
      long seed = first + i;
      Promises promises = new ArchiveSimulation(seed, scratch, trace).run();
      restores += promises.restores;
      promises.findings.forEach((kind, detail) ->
          findings
              .computeIfAbsent(kind, _ -> new ArrayList<>())
              .add("seed " + seed + " " + detail));
    }
    findings.forEach((kind, found) ->
        System.err.println(
            kind + ", in " + found.size() + " of " + seeds + " seeds; first " + found.get(0)));
    assertThat(findings.keySet()).isEmpty();
    assertThat(restores).isGreaterThan(10 * seeds);
  }
}
