package io.silkkv.client;

/** The order of writes holds when further I/O threads send them. */
class KvClientThreadsOrderTest extends KvClientOrderTest {
  @Override
  int ioThreads() {
    return 3;
  }
}
