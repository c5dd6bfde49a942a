/** Linux' block devices, and disks in memory that can be limited or lose power. */
@NullMarked
package io.silkkv.ops.device;

import org.jspecify.annotations.NullMarked;
