package io.silkkv.ops.chaos.txn;

import java.util.List;

/** What a transaction does with one list. Lists and elements are numbers. */
sealed interface ListStep {
  int list();

  /** No two appends have the same element. */
  record Append(int list, int element) implements ListStep {
    @Override
    public String toString() {
      return "append " + element + " to list " + list;
    }
  }

  /** Its elements mean nothing unless the transaction has committed. */
  record Read(int list, List<Integer> elements) implements ListStep {
    public Read {
      elements = List.copyOf(elements);
    }

    @Override
    public String toString() {
      return "read list " + list + " as " + elements;
    }
  }
}
