package io.silkkv.raftsm;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A queue that senders share evenly by cost, however much each of them has waiting (self-clocked
 * fair queueing). Each sender has a line of its own, and the line whose turn ends first is served.
 * So an item waits for about its own cost of each other sender, and not for their whole lines.
 *
 * <p>Not thread-safe. Its owner bounds it.
 *
 * @param <T> its items
 */
public final class FairQueue<T> {
  private final Supplier<Queue<T>> newLine;
  private final ToLongFunction<T> cost;

  /** By sender. No line is empty. */
  private final Map<@Nullable Object, Line> lines = new HashMap<>();

  private final PriorityQueue<Line> turns = new PriorityQueue<>();

  /** Where the last turn that was served has ended, in units of cost. */
  private long clock;

  private long turnsGiven;
  private int size;
  private long totalCost;

  /**
   * @param newLine an empty queue, which orders the items of one sender
   * @param cost of an item; 1 or more, and always the same
   */
  public FairQueue(Supplier<Queue<T>> newLine, ToLongFunction<T> cost) {
    this.newLine = newLine;
    this.cost = cost;
  }

  /** Adds an item to its sender's line. Null is a sender like any other. */
  public void add(@Nullable Object sender, T item) {
    Line line = lines.computeIfAbsent(sender, Line::new);
    line.items.add(item);
    line.waitingCost += cost.applyAsLong(item);
    totalCost += cost.applyAsLong(item);
    size++;
    if (line.items.size() == 1) {
      giveTurn(line);
    }
  }

  /** What {@link #remove} would return. */
  public T element() {
    return turns.element().items.element();
  }

  /**
   * Takes the next item out.
   *
   * @throws java.util.NoSuchElementException when there is none
   */
  public T remove() {
    Line line = turns.remove();
    T item = line.items.remove();
    line.waitingCost -= cost.applyAsLong(item);
    totalCost -= cost.applyAsLong(item);
    size--;
    clock = line.turnEnd;
    if (line.items.isEmpty()) {
      lines.remove(line.sender);
    } else {
      giveTurn(line);
    }
    return item;
  }

  /** Takes all items out. */
  public List<T> drain() {
    List<T> all = new ArrayList<>(size);
    while (!isEmpty()) {
      all.add(remove());
    }
    return all;
  }

  private void giveTurn(Line line) {
    line.turnEnd = clock + cost.applyAsLong(line.items.element());
    line.turnNumber = ++turnsGiven;
    turns.add(line);
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /** What all items cost together. */
  public long cost() {
    return totalCost;
  }

  /** How many items a sender has waiting. */
  public int sizeOf(@Nullable Object sender) {
    Line line = lines.get(sender);
    return line == null ? 0 : line.items.size();
  }

  /** What they cost together. */
  public long costOf(@Nullable Object sender) {
    Line line = lines.get(sender);
    return line == null ? 0 : line.waitingCost;
  }

  /** The most that is served before an item of this cost, if no further sender comes. */
  public long costAhead(@Nullable Object sender, long itemCost) {
    return Math.min(totalCost, lines.size() * (costOf(sender) + itemCost));
  }

  private final class Line implements Comparable<Line> {
    private final @Nullable Object sender;
    private final Queue<T> items = newLine.get();
    private long waitingCost;
    private long turnEnd;
    private long turnNumber;

    Line(@Nullable Object sender) {
      this.sender = sender;
    }

    @Override
    public int compareTo(Line other) {
      return turnEnd == other.turnEnd
          ? Long.compare(turnNumber, other.turnNumber)
          : Long.compare(turnEnd, other.turnEnd);
    }
  }
}
