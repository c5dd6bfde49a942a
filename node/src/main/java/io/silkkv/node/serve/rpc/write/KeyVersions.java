package io.silkkv.node.serve.rpc.write;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.router.Routing;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.Map;

/** Works out {@code WriteResponse.versions}: which version each key has after the whole batch. */
final class KeyVersions {

  private KeyVersions() {}

  /** For a lone mutation the response's one version says all, unless a touch may have missed. */
  static boolean areWanted(WriteRequest batch) {
    int count = batch.getMutationsCount();
    return !batch.getSkipVersions()
        && (count > 1 || (count == 1 && batch.getMutations(0).hasTouch()));
  }

  /**
   * @param given what each mutation gave to its key, before later ones; is overwritten
   */
  static void add(WriteRequest batch, long[] given, WriteResponse.Builder response) {
    Map<ByteString, Long> lastOfKey = Maps.newHashMapWithExpectedSize(given.length);
    RangeSet<Slice> deletedLater = TreeRangeSet.create();
    for (int i = given.length - 1; i >= 0; i--) {
      Mutation mutation = batch.getMutations(i);
      ByteString key = Routing.key(mutation);
      ByteString end = Routing.end(mutation);
      if (end != null) {
        deletedLater.add(Range.closedOpen(ByteStrings.slice(key), WriteCommands.end(end)));
        given[i] = 0;
      } else {
        boolean gone =
            mutation.hasDelete()
                || (!deletedLater.isEmpty() && deletedLater.contains(ByteStrings.slice(key)));
        long own = gone ? 0 : given[i];
        given[i] = lastOfKey.computeIfAbsent(key, first -> own);
      }
    }
    for (long version : given) {
      response.addVersions(version);
    }
  }
}
