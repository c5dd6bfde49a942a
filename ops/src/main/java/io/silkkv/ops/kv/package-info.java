/** The commands that read, write, watch and lock keys. */
@NullMarked
package io.silkkv.ops.kv;

import org.jspecify.annotations.NullMarked;
