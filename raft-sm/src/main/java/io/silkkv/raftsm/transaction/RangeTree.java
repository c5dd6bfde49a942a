package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.Stretch;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Ranges that may overlap, each with a value. A change or a search takes logarithmic time, plus one
 * step for each range that it finds. Immutable, so readers need no lock: a change makes a new tree,
 * which shares most nodes with the old one.
 *
 * <p>It is a treap in the order of the starts. Each node knows the furthest end below it.
 */
final class RangeTree<V> {

  private final @Nullable Node<V> root;

  /**
   * One range in a tree.
   *
   * @param number different for all items of a tree
   */
  record Item<V>(Stretch range, long number, V value) {

    private int compareTo(Item<V> other) {
      int order = range.start().compareTo(other.range.start());
      return order != 0 ? order : Long.compare(number, other.number);
    }

    /** Scatters consecutive numbers, which keeps the tree flat. */
    private long priority() {
      return number * 0x9E3779B97F4A7C15L;
    }
  }

  private record Node<V>(
      Item<V> item, @Nullable Node<V> left, @Nullable Node<V> right, Slice furthest) {

    static <V> Node<V> of(Item<V> item, @Nullable Node<V> left, @Nullable Node<V> right) {
      return new Node<>(item, left, right, further(further(item.range.end(), left), right));
    }

    private static Slice further(Slice end, @Nullable Node<?> node) {
      return node == null || end.compareTo(node.furthest) >= 0 ? end : node.furthest;
    }
  }

  /** An empty one. */
  RangeTree() {
    this(null);
  }

  private RangeTree(@Nullable Node<V> root) {
    this.root = root;
  }

  boolean isEmpty() {
    return root == null;
  }

  RangeTree<V> with(Item<V> item) {
    return new RangeTree<>(with(root, item));
  }

  private static <V> Node<V> with(@Nullable Node<V> node, Item<V> item) {
    if (node == null) {
      return Node.of(item, null, null);
    }
    if (item.compareTo(node.item) < 0) {
      Node<V> left = with(node.left, item);
      return left.item.priority() > node.item.priority()
          ? Node.of(left.item, left.left, Node.of(node.item, left.right, node.right))
          : Node.of(node.item, left, node.right);
    }
    Node<V> right = with(node.right, item);
    return right.item.priority() > node.item.priority()
        ? Node.of(right.item, Node.of(node.item, node.left, right.left), right.right)
        : Node.of(node.item, node.left, right);
  }

  RangeTree<V> without(Item<V> item) {
    return new RangeTree<>(without(root, item));
  }

  private static <V> @Nullable Node<V> without(@Nullable Node<V> node, Item<V> item) {
    if (node == null) {
      return null;
    }
    int order = item.compareTo(node.item);
    if (order == 0) {
      return join(node.left, node.right);
    }
    return order < 0
        ? Node.of(node.item, without(node.left, item), node.right)
        : Node.of(node.item, node.left, without(node.right, item));
  }

  private static <V> @Nullable Node<V> join(@Nullable Node<V> left, @Nullable Node<V> right) {
    if (left == null || right == null) {
      return left == null ? right : left;
    }
    return left.item.priority() > right.item.priority()
        ? Node.of(left.item, left.left, join(left.right, right))
        : Node.of(right.item, join(left, right.left), right.right);
  }

  /** Whether a range that has one of the keys passes a test. Tests in the order of the starts. */
  boolean anyMeeting(Access.Keys keys, Predicate<V> test) {
    return anyMeeting(root, keys, test);
  }

  private static <V> boolean anyMeeting(
      @Nullable Node<V> node, Access.Keys keys, Predicate<V> test) {
    if (node == null || node.furthest.compareTo(keys.first()) <= 0) {
      return false;
    }
    Stretch range = node.item.range;
    return anyMeeting(node.left, keys, test)
        || (keys.reaches(range.start())
            && ((range.end().compareTo(keys.first()) > 0 && test.test(node.item.value))
                || anyMeeting(node.right, keys, test)));
  }
}
