package io.silkkv.raftsm.queue;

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
 * fair queueing). Each sender is a <em>flow</em> with a queue of its own, and the flow with the
 * earliest virtual finish time is served. So an item waits for about its own cost of each other
 * sender, and not for all that they have waiting.
 *
 * <p>Not thread-safe. Its owner bounds it.
 *
 * @param <T> its items
 */
public final class FairQueue<T> {
  private final Supplier<Queue<T>> newQueue;
  private final ToLongFunction<T> cost;

  /** By sender. No flow is empty. */
  private final Map<@Nullable Object, Flow> flows = new HashMap<>();

  private final PriorityQueue<Flow> byFinishTime = new PriorityQueue<>();

  /** The virtual time: the finish time of the last item that was served, in units of cost. */
  private long virtualTime;

  private long lastSequence;
  private int size;
  private long totalCost;

  /**
   * @param newQueue an empty queue, which orders the items of one sender
   * @param cost of an item; 1 or more, and always the same
   */
  public FairQueue(Supplier<Queue<T>> newQueue, ToLongFunction<T> cost) {
    this.newQueue = newQueue;
    this.cost = cost;
  }

  /** Adds an item to its sender's flow. Null is a sender like any other. */
  public void add(@Nullable Object sender, T item) {
    Flow flow = flows.computeIfAbsent(sender, Flow::new);
    flow.items.add(item);
    flow.waitingCost += cost.applyAsLong(item);
    totalCost += cost.applyAsLong(item);
    size++;
    if (flow.items.size() == 1) {
      schedule(flow);
    }
  }

  /** What {@link #remove} would return. */
  public T element() {
    return byFinishTime.element().items.element();
  }

  /**
   * Takes the next item out.
   *
   * @throws java.util.NoSuchElementException when there is none
   */
  public T remove() {
    Flow flow = byFinishTime.remove();
    T item = flow.items.remove();
    flow.waitingCost -= cost.applyAsLong(item);
    totalCost -= cost.applyAsLong(item);
    size--;
    virtualTime = flow.finishTime;
    if (flow.items.isEmpty()) {
      flows.remove(flow.sender);
    } else {
      schedule(flow);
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

  private void schedule(Flow flow) {
    flow.finishTime = virtualTime + cost.applyAsLong(flow.items.element());
    flow.sequence = ++lastSequence;
    byFinishTime.add(flow);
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
    Flow flow = flows.get(sender);
    return flow == null ? 0 : flow.items.size();
  }

  /** What they cost together. */
  public long costOf(@Nullable Object sender) {
    Flow flow = flows.get(sender);
    return flow == null ? 0 : flow.waitingCost;
  }

  /** The most that is served before an item of this cost, if no further sender comes. */
  public long costAhead(@Nullable Object sender, long itemCost) {
    return Math.min(totalCost, flows.size() * (costOf(sender) + itemCost));
  }

  private final class Flow implements Comparable<Flow> {
    private final @Nullable Object sender;
    private final Queue<T> items = newQueue.get();
    private long waitingCost;
    private long finishTime;
    private long sequence;

    Flow(@Nullable Object sender) {
      this.sender = sender;
    }

    @Override
    public int compareTo(Flow other) {
      return finishTime == other.finishTime
          ? Long.compare(sequence, other.sequence)
          : Long.compare(finishTime, other.finishTime);
    }
  }
}
