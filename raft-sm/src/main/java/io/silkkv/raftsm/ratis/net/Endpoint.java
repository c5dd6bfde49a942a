package io.silkkv.raftsm.ratis.net;

import java.util.concurrent.Executor;

/**
 * What the port and the connections of a node share.
 *
 * @param maxBodyBytes of a request or an answer; a longer one ends its connection
 * @param blocking resolves names
 */
public record Endpoint(
    Identity identity, RaftTls tls, Fallback fallback, int maxBodyBytes, Executor blocking) {}
