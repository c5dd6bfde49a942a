/** The client of {@code silkkv.v1.Access}: users, roles and tokens. */
@NullMarked
package io.silkkv.ops.access;

import org.jspecify.annotations.NullMarked;
