/**
 * Tells a cluster from one that was founded from the same settings: how a node gets its incarnation
 * id, and which ids the other nodes have.
 */
@NullMarked
package io.silkkv.node.cluster.incarnation;

import org.jspecify.annotations.NullMarked;
