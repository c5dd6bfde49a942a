/**
 * Shows a {@code ChaosResult}: as text for terminals and as a page. Uses the page of the
 * benchmarks.
 */
@NullMarked
package io.silkkv.ops.chaos.report;

import org.jspecify.annotations.NullMarked;
