/** Which release and build of SilkKV is running. */
@NullMarked
package io.silkkv.node.version;

import org.jspecify.annotations.NullMarked;
