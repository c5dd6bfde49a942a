package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.ReadView;
import java.util.List;

/**
 * A shard's data and intents after the same entry. The data may lack commits that were
 * acknowledged: an attempt is committed if one of its intents is, or all its parts have one.
 *
 * @param view to be closed by the caller
 */
public record PinnedShard(ReadView view, List<Intent> intents) {}
