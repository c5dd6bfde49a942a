/** Commands for disasters and moves. They work on the data directories of stopped nodes. */
@NullMarked
package io.silkkv.ops.recover;

import org.jspecify.annotations.NullMarked;
