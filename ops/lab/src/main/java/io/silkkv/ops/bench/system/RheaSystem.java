package io.silkkv.ops.bench.system;

import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.LoadProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** RheaKV as {@link RheaOptions} sets it up; its servers are {@link RheaNode}s. */
public final class RheaSystem implements ClusterSystem {

  private static final int PORTS_PER_MEMBER = 10;

  private final Testbed testbed;
  private final int basePort;
  private final List<String> splitAt;
  private final Map<Integer, Worker> members = new ConcurrentHashMap<>();

  private Scale scale = Scale.DEFAULTS;
  private String listenHost = "127.0.0.1";

  /**
   * @param splitAt first keys of all regions but the first
   */
  RheaSystem(Testbed testbed, int basePort, List<String> splitAt) {
    this.testbed = testbed;
    this.basePort = basePort;
    this.splitAt = List.copyOf(splitAt);
  }

  @Override
  public String name() {
    return "rheakv";
  }

  @Override
  public void fitInto(Scale run) {
    scale = run;
  }

  @Override
  public Proxied listenAt(String host) {
    listenHost = host;
    return new Proxied(
        endpoints(),
        () -> members.keySet().stream().collect(Collectors.toMap(endpoints()::get, this::pid)));
  }

  @Override
  public void start() throws IOException, InterruptedException {
    for (int i = 0; i < MEMBERS; i++) {
      launch(i);
    }
    for (int i = 0; i < MEMBERS; i++) {
      member(i).awaitStart();
    }
  }

  private void launch(int index) throws IOException {
    Path log = Files.createDirectories(directory(index)).resolve("rheakv.log");
    // An overloaded RheaKV writes thread dumps into its working directory.
    var launch =
        new Worker.Launch(
            "rheakv-node", Map.of(), log, LoadProgress.Listener.none(), directory(index));
    members.put(
        index,
        testbed.worker(
            launch,
            RheaNode.class,
            dataDirectory(index),
            endpoints().get(index),
            endpoints(),
            splitAt,
            scale,
            listenHost));
  }

  private Worker member(int index) {
    return Objects.requireNonNull(members.get(index));
  }

  @Override
  public List<String> endpoints() {
    return IntStream.range(0, MEMBERS)
        .mapToObj(i -> "127.0.0.1:" + (basePort + PORTS_PER_MEMBER * i))
        .toList();
  }

  @Override
  public long pid(int member) {
    return member(member).pid();
  }

  @Override
  public Path dataDirectory(int member) {
    return directory(member).resolve("data");
  }

  @Override
  public void stop(int member) throws IOException, InterruptedException {
    calls(member).shutDown();
    kill(member);
  }

  @Override
  public void restart(int member) throws IOException, InterruptedException {
    launch(member);
    member(member).awaitStart();
  }

  @Override
  public boolean leads(int member) throws IOException, InterruptedException {
    return calls(member).leads();
  }

  @Override
  public void transferTo(int member) throws IOException, InterruptedException {
    for (int other = 1; other < MEMBERS; other++) {
      calls((member + other) % MEMBERS).transferTo(endpoints().get(member));
    }
  }

  private RheaNode.Calls calls(int member) throws IOException, InterruptedException {
    return member(member).as(RheaNode.Calls.class);
  }

  @Override
  public Map<String, String> facts() {
    return Map.of("version", "jraft-rheakv-core 1.3.15.bugfix");
  }

  private Path directory(int index) {
    return testbed.directory().resolve("rheakv/r" + index);
  }

  @Override
  public void close() {
    // Workers end with their testbed.
  }
}
