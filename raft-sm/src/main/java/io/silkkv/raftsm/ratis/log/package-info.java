/**
 * Ratis' log files, before Ratis opens them. Every start reads all of them ({@link
 * io.silkkv.raftsm.ratis.log.LogCheck}): Ratis would cut off or delete what it cannot read. What is
 * damaged goes to a {@link io.silkkv.raftsm.ratis.log.LogQuarantine}, and what Ratis then finds is
 * an intact log. It likewise restores the vote ({@link io.silkkv.raftsm.ratis.log.Votes}): it is
 * recorded a second time while the node runs, and Ratis' own record is rewritten from it before Ratis
 * reads it. It also restores the members of the group ({@link
 * io.silkkv.raftsm.ratis.log.StoredMembers}).
 */
@NullMarked
package io.silkkv.raftsm.ratis.log;

import org.jspecify.annotations.NullMarked;
