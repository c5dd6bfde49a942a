/** Clusters for tests that take an application through failovers and faults of the network. */
@NullMarked
package io.silkkv.testkit.cluster;

import org.jspecify.annotations.NullMarked;
