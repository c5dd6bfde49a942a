/** What a program sees of the Raft log: how much is kept, and that it is damaged. */
@NullMarked
package io.silkkv.raftsm.log;

import org.jspecify.annotations.NullMarked;
