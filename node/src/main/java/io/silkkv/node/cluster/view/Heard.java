package io.silkkv.node.cluster.view;

import io.silkkv.v1.DelayReport;

/** The delays that a node has reported, and the round trip that has last been measured to it. */
public record Heard(DelayReport delays, long roundTripNanos) {}
