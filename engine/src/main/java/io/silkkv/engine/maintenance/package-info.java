/**
 * Background work that no write triggers: periodic jobs, preloading of the block cache, and
 * callbacks to the owner of an engine.
 */
@NullMarked
package io.silkkv.engine.maintenance;

import org.jspecify.annotations.NullMarked;
