package io.silkkv.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A page of a range.
 *
 * @param entries in the order of the scan
 * @param next the token for {@link ScanOptions#after}; empty on the last page. It is safe in URLs
 *     and shells, never expires, and shows the page's last key to whoever decodes it.
 */
public record KvPage(List<KvEntry> entries, Optional<String> next) {
  /** Copies the list. */
  public KvPage {
    entries = List.copyOf(entries);
  }

  /** This page with entries of another type, such as the objects that an index names. */
  public <T> TypedPage<T> map(Function<? super KvEntry, T> decode) {
    return new TypedPage<>(entries.stream().map(decode).toList(), next);
  }
}
