/**
 * {@code bench cluster}: the same load against SilkKV and its peers. A {@link
 * io.silkkv.ops.bench.cluster.Contestant} is three server processes on loopback ({@link
 * io.silkkv.ops.bench.cluster.ClusterSystem}) and a {@link
 * io.silkkv.ops.bench.cluster.LoadGenerator} with the system's own client. Every benchmark of a
 * cluster drives contestants.
 */
@NullMarked
package io.silkkv.ops.bench.cluster;

import org.jspecify.annotations.NullMarked;
