package io.silkkv.engine.rebuild;

import io.silkkv.engine.api.Slice;
import java.io.IOException;

/**
 * Fills the gaps of a copy from another copy of the same shard. At the same sequence both hold the
 * same keys. At different sequences, only a value with the same key and version is the same.
 */
record PatchedCopy(EngineCopy base, EngineCopy patch) implements EngineCopy {
  @Override
  public long sequence() {
    return base.sequence();
  }

  @Override
  public void scan(RebuildRange range, EngineCopy.Visitor visitor)
      throws IOException, InterruptedException {
    base.scan(
        range,
        new EngineCopy.Visitor() {
          @Override
          public void value(Slice key, long version, long expiresAt, Slice value) {
            visitor.value(key, version, expiresAt, value);
          }

          @Override
          public void unreadable(RebuildRange gap, long version)
              throws IOException, InterruptedException {
            fill(gap, version, visitor);
          }
        });
  }

  private void fill(RebuildRange gap, long version, EngineCopy.Visitor visitor)
      throws IOException, InterruptedException {
    if (version != 0) {
      OneVersion wanted = new OneVersion(version, visitor);
      patch.scan(gap, wanted);
      if (!wanted.found) {
        visitor.unreadable(gap, version);
      }
    } else if (patch.sequence() == sequence()) {
      patch.scan(gap, visitor);
    } else {
      visitor.unreadable(gap, 0);
    }
  }

  /** Passes a key's value on if it is the one that the base lacks. */
  private final class OneVersion implements EngineCopy.Visitor {
    private final long wanted;
    private final EngineCopy.Visitor next;
    private boolean found;

    OneVersion(long wanted, EngineCopy.Visitor next) {
      this.wanted = wanted;
      this.next = next;
    }

    @Override
    public void value(Slice key, long version, long expiresAt, Slice value) {
      // An engine that keeps no versions may have set this one to 0.
      found = version == wanted || patch.sequence() == sequence();
      if (found) {
        next.value(key, wanted, expiresAt, value);
      }
    }

    @Override
    public void unreadable(RebuildRange range, long version) {}
  }
}
