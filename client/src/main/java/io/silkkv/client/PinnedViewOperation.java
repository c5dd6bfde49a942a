package io.silkkv.client;

import io.silkkv.v1.PinnedView;

/** A call to the node that has pinned a view, whichever node leads the shards of its keys. */
abstract class PinnedViewOperation<T> extends Operation<T> {
  final PinnedView view;

  PinnedViewOperation(PinnedView view, long deadlineNanos, int weight) {
    super(deadlineNanos, weight);
    this.view = view;
  }

  @Override
  final boolean namesShard() {
    return false;
  }

  @Override
  final String wantedNode() {
    return view.getNodeId();
  }
}
