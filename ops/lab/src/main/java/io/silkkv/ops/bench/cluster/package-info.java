/**
 * What all scenarios of clusters are made of. A {@link
 * io.silkkv.ops.bench.cluster.ClusterEnvironment} starts a {@link
 * io.silkkv.ops.bench.cluster.BenchCluster}, which is a system with its load generator. A {@link
 * io.silkkv.ops.bench.cluster.LoadStep} puts it under load, beside one of the {@link
 * io.silkkv.ops.bench.cluster.Events}.
 */
@NullMarked
package io.silkkv.ops.bench.cluster;

import org.jspecify.annotations.NullMarked;
