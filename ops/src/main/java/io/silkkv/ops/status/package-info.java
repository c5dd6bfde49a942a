/** The state of a cluster as operators read it: tables, notes and JSON. */
@NullMarked
package io.silkkv.ops.status;

import org.jspecify.annotations.NullMarked;
