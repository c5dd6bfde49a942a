/**
 * The {@link io.silkkv.raftsm.consensus.Consensus} of Apache Ratis: its server, the state machine
 * of each group, and the checks before a group starts. No other package tree imports Ratis.
 */
@NullMarked
package io.silkkv.raftsm.ratis;

import org.jspecify.annotations.NullMarked;
