package io.silkkv.raftsm.member;

import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Raft apart from the nodes of a cluster that was founded from the same settings. Those have
 * the same group ids, peer ids and first terms, so Raft would take their entries for its own. Each
 * request and answer therefore names the incarnation id of its sender. Nodes of too old a release
 * are kept out too: they name none, or are {@linkplain #excludes excluded}.
 *
 * <p>Called from any thread; must return fast.
 */
public interface IncarnationCheck {
  /** For replicas without a incarnation id. They talk to all peers that name none. */
  IncarnationCheck NONE =
      new IncarnationCheck() {
        @Override
        public @Nullable UUID own() {
          return null;
        }

        @Override
        public boolean excludes(String peerId) {
          return false;
        }
      };

  /** This node's incarnation id; null while it has none. Once there, it never changes. */
  @Nullable UUID own();

  /** Whether nothing passes to or from a peer: it is of another incarnation, or too old. */
  boolean excludes(String peerId);

  /**
   * Whether a peer's request or answer counts. Nodes without an id hear each other, because data of
   * an older release may have its id only in the log of the meta group.
   *
   * @param named the incarnation id in it, as text; null if there is none
   */
  default boolean admits(@Nullable String named) {
    return Objects.equals(named, Objects.toString(own(), null));
  }
}
