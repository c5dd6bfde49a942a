/**
 * What the coordinator keeps around the pure planner: the statistics that go in, the cluster's
 * settings, and the record of what was done and why.
 */
@NullMarked
package io.silkkv.node.cluster.placement;

import org.jspecify.annotations.NullMarked;
