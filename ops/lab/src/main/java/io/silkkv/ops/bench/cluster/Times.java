package io.silkkv.ops.bench.cluster;

/**
 * How long systems are under load.
 *
 * @param seconds per system, step and round
 * @param warmUpSeconds before, per system and operation, in a closed loop also when the rounds have
 *     a rate: a JVM gets warm by calls, not by seconds
 */
public record Times(double seconds, double warmUpSeconds, int rounds) {}
