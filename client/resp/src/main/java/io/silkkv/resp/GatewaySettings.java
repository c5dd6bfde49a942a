package io.silkkv.resp;

/** What the commands need to know of the gateway's configuration. */
record GatewaySettings(
    Databases databases,
    Login login,
    boolean serial,
    boolean flush,
    boolean atomicDeletes,
    int maxConnections,
    long bufferBytes,
    int luaProcesses) {}
