/** Times each feature through each interface. */
@NullMarked
package io.silkkv.ops.bench.features;

import org.jspecify.annotations.NullMarked;
