package io.silkkv.node.observe.admin;

import io.silkkv.engine.options.EngineSettings;
import io.silkkv.node.observe.sample.NodeSample;
import io.silkkv.node.serve.backup.LastBackups;
import io.silkkv.v1.GetEventsResponse;
import java.util.function.Supplier;

/**
 * The inputs of a node's status, besides the state of its replicas.
 *
 * @param peerId its Raft peer id
 * @param lastSample that of the last tick
 * @param newSample one of this moment
 * @param events what has happened to its replicas lately
 * @param processors how many it may use
 */
public record StatusInputs(
    String nodeId,
    String peerId,
    Supplier<NodeSample> lastSample,
    Supplier<NodeSample> newSample,
    Supplier<GetEventsResponse> events,
    EngineSettings engine,
    int processors,
    LastBackups backups) {}
