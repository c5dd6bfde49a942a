package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.ErrorReason;
import io.silkkv.resp.Databases.Database;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when clients first select a database that is empty, while database 0 has keys. The gateway
 * of release 0.1.0 refused {@code SELECT}, and some libraries went on in database 0. After an
 * upgrade, their applications no longer find their keys. Confined to the event loop.
 */
final class EmptyDatabases {
  private static final Logger LOG = LoggerFactory.getLogger(EmptyDatabases.class);

  private final Database first;

  /** The numbers of the databases that were checked, or are being checked. */
  private final BitSet checked = new BitSet();

  EmptyDatabases(Databases databases) {
    this.first = databases.first();
    checked.set(first.number);
  }

  /** Checks in the background, so that {@code SELECT} never waits for the cluster. */
  void selected(Database database, AsyncKvClient client) {
    if (checked.get(database.number)) {
      return;
    }
    checked.set(database.number);
    var unused =
        isEmpty(database, client)
            .thenCombine(isEmpty(first, client), (empty, firstEmpty) -> empty && !firstEmpty)
            .whenComplete(
                (suspicious, failure) -> {
                  if (failure != null) {
                    // A later SELECT tries again, unless that would only be refused again.
                    checked.set(
                        database.number, Refusal.has(failure, ErrorReason.PERMISSION_DENIED));
                  } else if (suspicious) {
                    warn(database);
                  }
                });
  }

  private static CompletableFuture<Boolean> isEmpty(Database database, AsyncKvClient client) {
    return ScanReader.read(
        client, List.of(database.range("").scan().keysOnly().limit(1)), entry -> false);
  }

  private static void warn(Database database) {
    LOG.warn(
        "A client selected database {}, which is empty, while database 0 has keys. If its application"
            + " used a gateway of release 0.1.0, its keys are in database 0: remove the number from"
            + " its Redis URL; see docs/upgrade.md",
        database.number);
  }
}
