/** Pauses between attempts, and between the parts of a transfer. Not offered to programs. */
@NullMarked
package io.silkkv.router.pace;

import org.jspecify.annotations.NullMarked;
