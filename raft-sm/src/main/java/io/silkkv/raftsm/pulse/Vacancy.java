package io.silkkv.raftsm.pulse;

import io.silkkv.raftsm.group.Position;
import java.util.UUID;

/**
 * A voter's word that a group has lost its leader, and that it is free to vote.
 *
 * @param term the voter's
 * @param logEnd its last entry
 */
public record Vacancy(UUID group, long term, Position logEnd) {}
