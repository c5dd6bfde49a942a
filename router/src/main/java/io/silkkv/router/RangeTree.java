package io.silkkv.router;

import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An interval tree: ranges that may overlap, each with a value. A change or a search takes
 * logarithmic time, plus one step for each range that it finds. Immutable, so readers need no lock:
 * a change makes a new tree, which shares most nodes with the old one.
 *
 * <p>It is a treap in the order of the starts. Each node knows the furthest end below it.
 *
 * @param <K> a key
 * @param <V> the value of a range
 */
public final class RangeTree<K, V> {
  private final Comparator<K> order;
  private final @Nullable Node<K, V> root;

  /**
   * One range in a tree.
   *
   * @param end exclusive
   * @param number different for all items of a tree
   */
  public record Item<K, V>(K start, K end, long number, V value) {
    /** Scatters consecutive numbers, which keeps the tree flat. Twice: keys may be hashes. */
    private long priority() {
      long once = number * 0x9E3779B97F4A7C15L;
      return (once ^ (once >>> 32)) * 0xBF58476D1CE4E5B9L;
    }
  }

  private record Node<K, V>(
      Item<K, V> item, @Nullable Node<K, V> left, @Nullable Node<K, V> right, K furthest) {}

  /** An empty one. */
  public RangeTree(Comparator<K> order) {
    this(order, null);
  }

  private RangeTree(Comparator<K> order, @Nullable Node<K, V> root) {
    this.order = order;
    this.root = root;
  }

  public boolean isEmpty() {
    return root == null;
  }

  public RangeTree<K, V> with(Item<K, V> item) {
    return new RangeTree<>(order, with(root, item));
  }

  private Node<K, V> with(@Nullable Node<K, V> node, Item<K, V> item) {
    if (node == null) {
      return node(item, null, null);
    }
    if (compare(item, node.item) < 0) {
      Node<K, V> left = with(node.left, item);
      return left.item.priority() > node.item.priority()
          ? node(left.item, left.left, node(node.item, left.right, node.right))
          : node(node.item, left, node.right);
    }
    Node<K, V> right = with(node.right, item);
    return right.item.priority() > node.item.priority()
        ? node(right.item, node(node.item, node.left, right.left), right.right)
        : node(node.item, node.left, right);
  }

  public RangeTree<K, V> without(Item<K, V> item) {
    return new RangeTree<>(order, without(root, item));
  }

  private @Nullable Node<K, V> without(@Nullable Node<K, V> node, Item<K, V> item) {
    if (node == null) {
      return null;
    }
    int side = compare(item, node.item);
    if (side == 0) {
      return join(node.left, node.right);
    }
    return side < 0
        ? node(node.item, without(node.left, item), node.right)
        : node(node.item, node.left, without(node.right, item));
  }

  private @Nullable Node<K, V> join(@Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    if (left == null || right == null) {
      return left == null ? right : left;
    }
    return left.item.priority() > right.item.priority()
        ? node(left.item, left.left, join(left.right, right))
        : node(right.item, join(left, right.left), right.right);
  }

  /**
   * Whether a range that overlaps an interval of keys passes a test. Tests in the order of the
   * starts.
   *
   * @param first the interval's first key
   * @param reaches whether the interval includes a key, or a later one
   */
  public boolean anyOverlapping(K first, Predicate<K> reaches, Predicate<V> test) {
    return anyOverlapping(root, first, reaches, test);
  }

  private boolean anyOverlapping(
      @Nullable Node<K, V> node, K first, Predicate<K> reaches, Predicate<V> test) {
    if (node == null || order.compare(node.furthest, first) <= 0) {
      return false;
    }
    Item<K, V> item = node.item;
    return anyOverlapping(node.left, first, reaches, test)
        || (reaches.test(item.start)
            && ((order.compare(item.end, first) > 0 && test.test(item.value))
                || anyOverlapping(node.right, first, reaches, test)));
  }

  private int compare(Item<K, V> left, Item<K, V> right) {
    int byStart = order.compare(left.start, right.start);
    return byStart != 0 ? byStart : Long.compare(left.number, right.number);
  }

  private Node<K, V> node(Item<K, V> item, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    return new Node<>(item, left, right, further(further(item.end, left), right));
  }

  private K further(K end, @Nullable Node<K, V> node) {
    return node == null || order.compare(end, node.furthest) >= 0 ? end : node.furthest;
  }
}
