/** Linux' block devices, disks in memory that can be limited or lose power, and their removal. */
@NullMarked
package io.silkkv.ops.device;

import org.jspecify.annotations.NullMarked;
