package io.silkkv.client;

import java.util.List;
import java.util.Optional;

/** A {@link KvPage} whose entries are decoded. */
public record TypedPage<T>(List<T> entries, Optional<String> next) {}
