package io.silkkv.ops.admin;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.CallFailures;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterPin;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the newest shard map that the nodes know, though some may be silent. The node that answers
 * first relays the command's calls, so one that cannot serve is left for another, also behind the
 * same address. Thread-safe.
 */
final class MapLookup {

  private static final GetShardMapRequest MAP_REQUEST =
      GetShardMapRequest.newBuilder().setLeadersByGroup(true).build();

  /** How long {@link #newest} waits for further nodes once one has answered. */
  private static final long OTHERS_MILLIS = 2_000;

  /** So long an endpoint may be silent before the next is asked too. */
  private static final long HEDGE_MILLIS = 1_000;

  /** Further connections in one search for a healthy node. A balancer may choose at random. */
  private static final int RECONNECTS = 4;

  /** Between searches: commands poll while a group has no leader. */
  private static final long SEARCH_PAUSE_SECONDS = 5;

  /** Between two rounds over the endpoints, while none has answered yet. */
  private static final Duration START_PAUSE = Duration.ofMillis(250);

  private final List<String> endpoints;
  private final Duration deadline;
  private final Deadline patience;
  private final NodeRoutes routes;

  /** The endpoint that answered last. Written by any thread. */
  private volatile String quickest = "";

  /** Written by any thread. */
  private volatile Deadline nextSearch = Deadline.after(0, TimeUnit.SECONDS);

  /**
   * @param patience for how long from now on the first answer of a node is awaited
   */
  MapLookup(List<String> endpoints, Duration deadline, Duration patience, NodeRoutes routes) {
    this.endpoints = endpoints;
    this.deadline = deadline;
    this.patience = Deadline.after(patience.toNanos(), TimeUnit.NANOSECONDS);
    this.routes = routes;
  }

  /**
   * @param least version of the map
   * @throws OpsException when no node answers, or none with that version
   */
  ClusterMap newest(long least) {
    Asked first = awaitAnswer();
    MapSurvey survey = survey(first.address(), first.answer(), least);
    if (survey.firstSeemsCutOff()
        && (routes.isEndpointsOnly() || mayHideOthers(first))
        && nextSearch.isExpired()) {
      survey = search(first, least).orElse(survey);
      nextSearch = Deadline.after(SEARCH_PAUSE_SECONDS, TimeUnit.SECONDS);
    }
    if (survey.newest().version() < least) {
      throw new OpsException(ExitCode.UNAVAILABLE, "no node that answers knows of the change yet");
    }
    return survey.result();
  }

  /** Nodes that are starting refuse connections, so all endpoints are asked again and again. */
  private Asked awaitAnswer() {
    while (true) {
      try {
        return firstAnswer(quickest);
      } catch (OpsException e) {
        if (e.exitCode() != ExitCode.UNAVAILABLE
            || !quickest.isEmpty()
            || patience.isExpired()
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
      LockSupport.parkNanos(START_PAUSE.toNanos());
      // Otherwise gRPC would back off for ever longer.
      endpoints.forEach(routes::reconnect);
    }
  }

  private static boolean mayHideOthers(Asked endpoint) {
    return endpoint.answer().getMap().getNodesList().stream()
        .noneMatch(node -> node.getAddress().equals(endpoint.address()));
  }

  /** The survey of another node at the endpoints, which is not cut off. */
  private Optional<MapSurvey> search(Asked cutOff, long least) {
    Set<String> tried = new HashSet<>(Set.of(cutOff.answer().getNodeId()));
    Asked asked = cutOff;
    for (int i = 0; i < RECONNECTS; i++) {
      if (mayHideOthers(asked)) {
        routes.reconnect(asked.address());
      }
      try {
        asked =
            firstAnswer(endpoints.get((endpoints.indexOf(asked.address()) + 1) % endpoints.size()));
      } catch (OpsException e) {
        log().debug("no other node answers", e);
        break;
      }
      if (tried.add(asked.answer().getNodeId())) {
        MapSurvey survey = survey(asked.address(), asked.answer(), least);
        if (!survey.firstSeemsCutOff()) {
          return Optional.of(survey);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * @param preferred the endpoint to ask first, if it is one
   */
  private Asked firstAnswer(String preferred) {
    List<String> failures = new ArrayList<>();
    List<StatusRuntimeException> causes = new ArrayList<>();
    // Holds one answer per endpoint at most.
    BlockingQueue<Asked> answers = new LinkedBlockingQueue<>();
    Deque<String> unasked = new ArrayDeque<>(endpoints);
    if (unasked.remove(preferred)) {
      unasked.addFirst(preferred);
    }
    int reconnects = 0;
    while (causes.size() < endpoints.size()) {
      if (!unasked.isEmpty()) {
        String endpoint = unasked.removeFirst();
        askForMap(endpoint, routes.at(endpoint), deadline, answers);
      }
      Asked asked = next(answers, HEDGE_MILLIS);
      if (asked == null) {
        continue;
      }
      try {
        GetShardMapResponse answer = asked.answer();
        if (quickest.isEmpty()) {
          checkOneCluster(asked.address(), answer);
        }
        quickest = asked.address();
        routes.answered(asked.address(), answer);
        return asked;
      } catch (StatusRuntimeException e) {
        boolean refused = FailedCalls.asksForRetry(KvErrors.fromStatus(e));
        if ((refused || e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED)
            && nextSearch.isExpired()) {
          routes.reconnect(asked.address());
          if (refused && reconnects++ < RECONNECTS) {
            unasked.addLast(asked.address());
            continue;
          }
        }
        causes.add(e);
        String why = CallFailures.describe(e);
        failures.add(asked.address() + (why.equals(CallFailures.REFUSED) ? "" : " (" + why + ")"));
      }
    }
    if (reconnects > 0) {
      nextSearch = Deadline.after(SEARCH_PAUSE_SECONDS, TimeUnit.SECONDS);
    }
    throw noAnswer(causes, failures);
  }

  private OpsException noAnswer(List<StatusRuntimeException> causes, List<String> failures) {
    // Only now: one node with bad files must not hide the others.
    causes.forEach(AuthFailures::check);
    for (StatusRuntimeException cause : causes) {
      if (Addressee.isWrongCluster(cause.getTrailers())) {
        // An endpoint that was right before may lead to the right cluster again.
        return new OpsException(
            quickest.isEmpty() ? ExitCode.BAD_INPUT : ExitCode.UNAVAILABLE,
            CallLabels.address(cause).orElse("") + ": " + CallFailures.describe(cause),
            cause);
      }
    }
    return new OpsException(
        ExitCode.UNAVAILABLE,
        "no node answers at "
            + String.join(", ", failures)
            + "; start a cluster with 'silkkv up', or name a running node with --endpoint or"
            + " SILKKV_ENDPOINT");
  }

  /** Of two clusters, nobody knows which is meant. The endpoints in the map are that cluster's. */
  private void checkOneCluster(String first, GetShardMapResponse answer) {
    Set<String> strangers = new HashSet<>(endpoints);
    strangers.remove(first);
    answer.getMap().getNodesList().forEach(node -> strangers.remove(node.getAddress()));
    // Holds one answer per endpoint at most.
    BlockingQueue<Asked> answers = new LinkedBlockingQueue<>();
    strangers.forEach(address -> askForMap(address, routes.at(address), timeout(), answers));
    for (int left = strangers.size(); left > 0; left--) {
      Asked asked = Uninterruptibles.takeUninterruptibly(answers);
      try {
        var _ = asked.answer();
      } catch (StatusRuntimeException e) {
        if (Addressee.isWrongCluster(e.getTrailers())) {
          throw new OpsException(
              ExitCode.BAD_INPUT, ClusterPin.twoClusters(first, List.of(asked.address())), e);
        }
      }
    }
  }

  private Duration timeout() {
    return Duration.ofMillis(Math.min(OTHERS_MILLIS, deadline.toMillis()));
  }

  /** A call that has ended. */
  private record Asked(String address, Future<GetShardMapResponse> call) {
    GetShardMapResponse answer() {
      try {
        return call.get();
      } catch (ExecutionException | InterruptedException e) {
        if (e instanceof InterruptedException) {
          Thread.currentThread().interrupt();
        }
        throw e.getCause() instanceof StatusRuntimeException failure
            ? failure
            : Status.fromThrowable(e).asRuntimeException();
      }
    }
  }

  private static @Nullable Asked next(BlockingQueue<Asked> answers, long millis) {
    try {
      return answers.poll(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OpsException(ExitCode.UNAVAILABLE, "interrupted", e);
    }
  }

  /**
   * One node's map may be behind, so the others are asked too, all at once. Those that are out of
   * reach are then asked through the endpoint.
   */
  private MapSurvey survey(String endpoint, GetShardMapResponse first, long least) {
    MapSurvey survey = new MapSurvey(first);
    Set<String> asked = new HashSet<>(Set.of(endpoint));
    Set<NodeInfo> relayed = new HashSet<>();
    Duration limit = timeout();
    // Holds one answer per address and one per node at most.
    BlockingQueue<Asked> answers = new LinkedBlockingQueue<>();
    for (int taken = 1; !survey.complete() || survey.newest().version() < least; taken++) {
      List<String> addresses = new ArrayList<>(endpoints);
      survey.newest().nodes().stream()
          .filter(node -> !node.nodeId().equals(first.getNodeId()))
          .forEach(node -> addresses.add(node.address()));
      for (String address : addresses) {
        if (asked.add(address)) {
          askForMap(address, routes.at(address), limit, answers);
        }
      }
      if (taken == asked.size() + relayed.size()) {
        for (NodeInfo node : survey.silent()) {
          Channel detour = routes.relayed(node);
          if (detour != null && relayed.add(node)) {
            askForMap(endpoint, detour, limit, answers);
          }
        }
      }
      if (taken == asked.size() + relayed.size()) {
        break;
      }
      try {
        survey.add(answers.take().answer());
      } catch (StatusRuntimeException e) {
        log().debug("a node does not say what it knows", e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    return survey;
  }

  private void askForMap(
      String address, Channel channel, Duration limit, BlockingQueue<Asked> answers) {
    var answer =
        AdminGrpc.newFutureStub(channel)
            .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS)
            .getShardMap(MAP_REQUEST);
    answer.addListener(() -> answers.add(new Asked(address, answer)), Runnable::run);
  }

  /** Not a constant: starting the logging library would cost every command much of its time. */
  private static Logger log() {
    return LoggerFactory.getLogger(MapLookup.class);
  }
}
