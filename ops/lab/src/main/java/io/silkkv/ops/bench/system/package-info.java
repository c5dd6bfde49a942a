/** The servers of SilkKV and of its peers, as processes on this machine. */
@NullMarked
package io.silkkv.ops.bench.system;

import org.jspecify.annotations.NullMarked;
