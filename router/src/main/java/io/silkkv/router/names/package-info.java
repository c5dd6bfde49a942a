/**
 * Resolves nodes' host names, and keeps calls from the wrong node or cluster when DNS fails or an
 * IP address is reused.
 */
@NullMarked
package io.silkkv.router.names;

import org.jspecify.annotations.NullMarked;
