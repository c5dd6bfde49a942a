/**
 * Guards Ratis' files. Ratis would cut off or delete what it cannot read, so every start verifies
 * the log first ({@link io.silkkv.raftsm.ratis.log.LogCheck}) and sets damaged files aside. The
 * vote and the members have second records, from which Ratis' own are restored ({@link
 * io.silkkv.raftsm.ratis.log.VoteStore}, {@link io.silkkv.raftsm.ratis.log.StoredMembers}). While
 * the node runs, this package completes Ratis' fsyncs and purges its log.
 */
@NullMarked
package io.silkkv.raftsm.ratis.log;

import org.jspecify.annotations.NullMarked;
