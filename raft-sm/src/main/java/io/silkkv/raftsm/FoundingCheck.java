package io.silkkv.raftsm;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Raft apart from the nodes of a cluster that was founded from the same settings. Those have
 * the same group ids, peer ids and first terms, so Raft would take their entries for its own. Each
 * request and answer therefore names the founding id of its sender. Releases before 0.5.0 name
 * none, and the node must find theirs out in another way.
 *
 * <p>Called from any thread; must return fast.
 */
public interface FoundingCheck {
  /** For replicas without a founding id. They talk to all peers that name none. */
  FoundingCheck NONE =
      new FoundingCheck() {
        @Override
        public @Nullable UUID own() {
          return null;
        }

        @Override
        public boolean hasOwn(String peerId) {
          return false;
        }

        @Override
        public boolean hasAnother(String peerId) {
          return false;
        }
      };

  /** This node's founding id; null while it has none. Once there, it never changes. */
  @Nullable UUID own();

  /** Whether a peer has last been seen with this node's founding id. */
  boolean hasOwn(String peerId);

  /** Whether a peer has last been seen with another founding id. Nothing is sent to it. */
  boolean hasAnother(String peerId);

  /**
   * Whether a peer's request or answer counts.
   *
   * @param named the founding id in it, as text; null if there is none
   */
  default boolean admits(String peerId, @Nullable String named) {
    UUID own = own();
    if (named == null) {
      return own == null || hasOwn(peerId);
    }
    return own != null && named.equals(own.toString());
  }
}
