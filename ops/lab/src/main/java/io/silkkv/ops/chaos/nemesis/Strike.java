package io.silkkv.ops.chaos.nemesis;

/**
 * What one nemesis did once.
 *
 * @param nemesis its name
 * @param from nanoseconds of the clock
 * @param to nanoseconds of the clock, when everything was taken back
 * @param text what happened to whom
 */
public record Strike(String nemesis, long from, long to, String text) {}
