package io.silkkv.ops.backup.store;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * An HTTP client that ends each request which makes no progress, however long a moving one takes.
 * Sockets have timeouts to connect and to read. They have none to write, so uploads are watched.
 *
 * <p>An upload's progress shows only when socket buffers take more of it, and a slow link needs
 * long to drain them. So its limit grows with the bytes that they may hold, up to twice the idle
 * limit. It also doubles after each stall, in case the link was only slower still. Thread-safe.
 */
final class WatchedHttpClient implements SdkHttpClient {
  /** The largest send buffer that Linux gives a socket by default. */
  private static final long BUFFERED_BYTES = 4 << 20;

  private static final int MAX_DOUBLINGS = 2;

  private final Duration idleLimit;
  private final LongSupplier nanoTime;
  private final StallLimit stalls;
  private final SdkHttpClient plain;
  private final SdkHttpClient uploads;
  private final AtomicInteger doublings = new AtomicInteger();

  WatchedHttpClient(Duration idleLimit, LongSupplier nanoTime, StallLimit stalls) {
    this.idleLimit = idleLimit;
    this.nanoTime = nanoTime;
    this.stalls = stalls;
    this.plain = client(idleLimit);
    this.uploads = client(idleLimit.multipliedBy(2L << MAX_DOUBLINGS));
  }

  private SdkHttpClient client(Duration readTimeout) {
    return UrlConnectionHttpClient.builder()
        .connectionTimeout(idleLimit.dividedBy(3))
        .socketTimeout(readTimeout)
        .build();
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    return request
        .contentStreamProvider()
        .<ExecutableHttpRequest>map(body -> new Upload(request, body))
        .orElseGet(() -> plain.prepareRequest(request));
  }

  @Override
  public String clientName() {
    return plain.clientName();
  }

  @Override
  public void close() {
    plain.close();
    uploads.close();
  }

  private final class Upload implements ExecutableHttpRequest {
    private final ExecutableHttpRequest request;
    private final int doubled = doublings.get();

    // Written by the thread that sends.
    private volatile long sentBytes;
    private volatile long movedNanos = nanoTime.getAsLong();

    /** Set by the thread that ends it. */
    private volatile boolean aborted;

    Upload(HttpExecuteRequest original, ContentStreamProvider body) {
      this.request =
          uploads.prepareRequest(
              HttpExecuteRequest.builder()
                  .request(original.httpRequest())
                  .contentStreamProvider(() -> new Body(body.newStream()))
                  .build());
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
      try {
        return stalls.call(
            request,
            limit(),
            () -> limit().toNanos() - (nanoTime.getAsLong() - movedNanos),
            this::abort);
      } catch (TimeoutException e) {
        doublings.accumulateAndGet(Math.min(doubled + 1, MAX_DOUBLINGS), Math::max);
        // Not for the SDK to repeat, so that the user hears of it at once.
        throw NonRetryableException.create(
            "an upload made no progress for " + limit().toSeconds() + " s", e);
      }
    }

    private Duration limit() {
      return idleLimit
          .multipliedBy((BUFFERED_BYTES + Math.min(sentBytes, BUFFERED_BYTES)) << doubled)
          .dividedBy(BUFFERED_BYTES);
    }

    /** With TLS, this blocks for as long as a write does. */
    @Override
    public void abort() {
      aborted = true;
      request.abort();
    }

    private final class Body extends FilterInputStream {
      private long bytes;

      Body(InputStream content) {
        super(content);
      }

      @Override
      public int read(byte[] target, int from, int count) throws IOException {
        if (aborted) {
          throw new IOException("the upload was given up");
        }
        int read = super.read(target, from, count);
        bytes += Math.max(0, read);
        sentBytes = bytes;
        movedNanos = nanoTime.getAsLong();
        return read;
      }
    }
  }
}
