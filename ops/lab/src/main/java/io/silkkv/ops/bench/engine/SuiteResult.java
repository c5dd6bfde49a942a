package io.silkkv.ops.bench.engine;

/**
 * What a benchmark with targets found.
 *
 * @param text tables and verdicts for people
 * @param json everything, for a file
 * @param met whether all targets that were measured are met
 */
public record SuiteResult(String text, String json, boolean met) {}
