/** What watchers cost writers: {@code silkkv bench watch}. */
@NullMarked
package io.silkkv.ops.bench.watch;

import org.jspecify.annotations.NullMarked;
