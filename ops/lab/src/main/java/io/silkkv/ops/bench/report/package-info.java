/**
 * The statistics of loads. {@link io.silkkv.ops.bench.report.MedianRounds} joins measurements into
 * a {@link io.silkkv.ops.bench.report.RunReport}, which {@link
 * io.silkkv.ops.bench.report.ReportJson} keeps in a file, {@link
 * io.silkkv.ops.bench.report.LoadReport} shows and {@link io.silkkv.ops.bench.report.Comparison}
 * holds against an older one. Pure functions, apart from {@link
 * io.silkkv.ops.bench.report.RunProgress}, which prints while a run goes on.
 */
@NullMarked
package io.silkkv.ops.bench.report;

import org.jspecify.annotations.NullMarked;
