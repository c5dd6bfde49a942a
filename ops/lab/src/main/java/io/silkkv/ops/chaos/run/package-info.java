/**
 * A chaos run from start to verdict: starts the cluster, lets load and nemeses loose, and gathers
 * what checks, watches and replicas say into a {@code ChaosResult}, which {@code chaos.report}
 * shows.
 */
@NullMarked
package io.silkkv.ops.chaos.run;

import org.jspecify.annotations.NullMarked;
