/** The way into a group's log: commands of all its shards wait in two lanes and share entries. */
@NullMarked
package io.silkkv.raftsm.propose;

import org.jspecify.annotations.NullMarked;
