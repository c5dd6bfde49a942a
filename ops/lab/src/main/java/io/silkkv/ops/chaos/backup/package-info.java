/** Takes backups while faults strike, and checks what they hold. */
@NullMarked
package io.silkkv.ops.chaos.backup;

import org.jspecify.annotations.NullMarked;
