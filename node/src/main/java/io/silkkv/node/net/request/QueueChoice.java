package io.silkkv.node.net.request;

import java.util.List;
import java.util.function.IntUnaryOperator;

/**
 * Which queue a request is put into: the dispatch of SILK+ (ACM TOCS 2020), Algorithm 2. Each queue
 * belongs to one worker and prefers one class, its affinity.
 *
 * <pre>
 * dispatch(c):
 *   a queue with affinity c is empty                       -> that one        (preferred queue)
 *   else every queue of every class is occupied            -> shortest of c   (all full)
 *   else an empty queue has an affinity that costs more    -> that one        (steal upward only)
 *   else                                                   -> shortest of c
 * </pre>
 *
 * Empty means that nothing waits in the queue and its worker has nothing to do; the length of a
 * queue counts what its worker does. So a queue holds at most one request of a class that is not
 * its own (stealing needs an empty queue), that one is cheaper than the queue's own class, and a
 * request waits behind at most one foreign one: a scan never stands in front of a short read. Where
 * the paper leaves it open, the first of several equal queues is taken, and of several queues to
 * steal the cheapest.
 *
 * <p>Immutable; the lengths are the caller's.
 */
final class QueueChoice {
  private final List<RequestClass> affinities;

  /**
   * @param affinities the class of each queue
   */
  QueueChoice(List<RequestClass> affinities) {
    this.affinities = List.copyOf(affinities);
  }

  /**
   * @param lengths of the queues by number: what waits, and what runs
   * @return number of a queue
   * @throws IllegalArgumentException when no queue belongs to the class
   */
  int choose(RequestClass wanted, IntUnaryOperator lengths) {
    int shortest = -1;
    int shortestLength = Integer.MAX_VALUE;
    int stolen = -1;
    for (int queue = 0; queue < affinities.size(); queue++) {
      RequestClass affinity = affinities.get(queue);
      int length = lengths.applyAsInt(queue);
      if (affinity == wanted && length < shortestLength) {
        shortest = queue;
        shortestLength = length;
      } else if (length == 0
          && wanted.cheaperThan(affinity)
          && (stolen < 0 || affinity.cheaperThan(affinities.get(stolen)))) {
        stolen = queue;
      }
    }
    if (shortest < 0) {
      throw new IllegalArgumentException("no queue belongs to " + wanted);
    }
    // Without a queue to steal, "all full" and "else" are the same queue.
    return shortestLength == 0 || stolen < 0 ? shortest : stolen;
  }
}
