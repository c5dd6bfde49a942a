package io.silkkv.router.placement;

/** A quantity that is balanced across the nodes, with the difference that is worth a move. */
enum BalanceDimension {
  BYTES(0.1, 64),
  /** Load varies more than size does. */
  LOAD(0.3, 8);

  /** Two nodes may differ by this part of the larger one. */
  final double tolerance;

  private final int smallestPart;

  BalanceDimension(double tolerance, int smallestPart) {
    this.tolerance = tolerance;
    this.smallestPart = smallestPart;
  }

  double of(Weight weight) {
    return this == BYTES ? (double) weight.bytes() : weight.load();
  }

  /** No smaller difference counts, so that an empty or idle cluster is left alone. */
  private double minGap(PlacementSettings settings) {
    return this == BYTES ? settings.splitBytes() / 8.0 : settings.highLoad() / 5;
  }

  /** Nothing smaller is moved, so that empty shards are not moved in the place of a full one. */
  double minMove(PlacementSettings settings) {
    return minGap(settings) / smallestPart;
  }

  boolean isUneven(Weight more, Weight less, PlacementSettings settings) {
    return of(more) - of(less) > Math.max(tolerance * of(more), minGap(settings));
  }

  String describe(Weight weight) {
    return this == BYTES ? QuantityText.bytes(of(weight)) : QuantityText.load(of(weight));
  }
}
