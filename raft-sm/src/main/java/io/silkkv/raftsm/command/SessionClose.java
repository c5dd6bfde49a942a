package io.silkkv.raftsm.command;

import java.util.UUID;

/**
 * The end of a client's session: it sends no more writes and needs no more outcomes.
 *
 * @param settled the client knows that no write is still on its way that could open the session
 *     again
 */
public record SessionClose(UUID clientId, boolean settled) {}
