package io.silkkv.client;

import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes a scan's entries on, decoded. An entry that cannot be decoded ends the scan with the
 * codec's exception. The publisher signals one at a time, so it needs no lock.
 */
final class DecodingSubscriber<T> implements Flow.Subscriber<KvEntry> {
  private final Flow.Subscriber<? super T> target;
  private final Function<KvEntry, T> decode;
  private Flow.@Nullable Subscription subscription;

  DecodingSubscriber(Flow.Subscriber<? super T> target, Function<KvEntry, T> decode) {
    this.target = Objects.requireNonNull(target, "subscriber");
    this.decode = decode;
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription = given;
    target.onSubscribe(given);
  }

  @Override
  public void onNext(KvEntry entry) {
    T decoded;
    try {
      decoded = decode.apply(entry);
    } catch (RuntimeException undecodable) {
      // A scan sends no signal after a cancellation from within onNext.
      Objects.requireNonNull(subscription).cancel();
      target.onError(undecodable);
      return;
    }
    target.onNext(decoded);
  }

  @Override
  public void onError(Throwable failure) {
    target.onError(failure);
  }

  @Override
  public void onComplete() {
    target.onComplete();
  }
}
