package io.silkkv.testkit.internal;

/** Allows the real clock. The router's annotation is not on an application's class path. */
public @interface SuppressForbidden {}
