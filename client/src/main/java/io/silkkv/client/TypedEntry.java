package io.silkkv.client;

import java.time.Duration;
import java.util.Optional;

/** A {@link KvEntry} whose key and value are decoded. */
public record TypedEntry<K, V>(K key, V value, long version, Optional<Duration> timeLeft) {}
