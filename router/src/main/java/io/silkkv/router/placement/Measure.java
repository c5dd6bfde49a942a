package io.silkkv.router.placement;

/** What is spread over the nodes, and when a difference is worth a move. */
enum Measure {
  BYTES(0.1, 64),
  /** Load varies more than size does. */
  LOAD(0.3, 8);

  /** Two nodes may differ by this part of the larger one. */
  final double tolerance;

  private final int smallestPart;

  Measure(double tolerance, int smallestPart) {
    this.tolerance = tolerance;
    this.smallestPart = smallestPart;
  }

  double of(Weight weight) {
    return this == BYTES ? (double) weight.bytes() : weight.load();
  }

  /** No smaller difference counts, so that an empty or idle cluster is left alone. */
  private double leastGap(PlacementSettings settings) {
    return this == BYTES ? settings.splitBytes() / 8.0 : settings.highLoad() / 5;
  }

  /** Nothing smaller is moved, so that empty shards do not wander in the place of a full one. */
  double leastMove(PlacementSettings settings) {
    return leastGap(settings) / smallestPart;
  }

  boolean isUneven(Weight more, Weight less, PlacementSettings settings) {
    return of(more) - of(less) > Math.max(tolerance * of(more), leastGap(settings));
  }

  String describe(Weight weight) {
    return this == BYTES ? Words.bytes(of(weight)) : Words.load(of(weight));
  }
}
