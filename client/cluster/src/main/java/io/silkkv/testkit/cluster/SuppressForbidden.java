package io.silkkv.testkit.cluster;

/** Allows the real clock. The router's annotation is not on an application's class path. */
@interface SuppressForbidden {}
