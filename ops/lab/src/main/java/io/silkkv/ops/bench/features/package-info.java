/** Times each feature through each interface: {@code silkkv bench features}. */
@NullMarked
package io.silkkv.ops.bench.features;

import org.jspecify.annotations.NullMarked;
