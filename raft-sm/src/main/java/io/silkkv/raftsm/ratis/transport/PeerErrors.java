package io.silkkv.raftsm.ratis.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Set;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * The deserialization filter for the errors of peers. Ratis reads a serialized object from a failed
 * call's trailers, or else instantiates the class that they name, whatever the classes are. Only
 * exceptions of Ratis and of {@code java.base} pass here. Without its object an error keeps its
 * type, and without its type it keeps its message.
 *
 * <p>{@code jdk.serialFilter} would not cover the class name, and would change an application that
 * runs a node in its own JVM. Stateless.
 */
final class PeerErrors implements ClientInterceptor {
  private static final int MAX_DEPTH = 64;

  /** What a {@link Throwable} consists of. Lists hold its suppressed exceptions. */
  private static final Set<Class<?>> PARTS =
      Set.of(
          StackTraceElement.class,
          StackTraceElement[].class,
          ArrayList.class,
          Object[].class,
          Collections.emptyList().getClass());

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> caller, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(caller) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                filter(trailers);
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }

  /** Like Ratis, this reads only the last value of each key. */
  static void filter(Metadata trailers) {
    byte[] object = trailers.get(GrpcUtil.EXCEPTION_OBJECT_KEY);
    if (object != null && !isPlainError(object)) {
      trailers.discardAll(GrpcUtil.EXCEPTION_OBJECT_KEY);
    }
    String type = trailers.get(GrpcUtil.EXCEPTION_TYPE_KEY);
    if (type != null && !namesKnownError(type)) {
      trailers.discardAll(GrpcUtil.EXCEPTION_TYPE_KEY);
    }
  }

  private static boolean isPlainError(byte[] serialized) {
    try (var in = new ObjectInputStream(new ByteArrayInputStream(serialized))) {
      in.setObjectInputFilter(next ->
          allows(next, serialized.length)
              ? ObjectInputFilter.Status.ALLOWED
              : ObjectInputFilter.Status.REJECTED);
      return in.readObject() instanceof Throwable;
    } catch (IOException | ClassNotFoundException | RuntimeException _) {
      return false;
    }
  }

  /** Each element of an honest array takes at least a byte. */
  private static boolean allows(ObjectInputFilter.FilterInfo next, int bytes) {
    Class<?> type = next.serialClass();
    return next.depth() <= MAX_DEPTH
        && next.arrayLength() <= bytes
        && (type == null || PARTS.contains(type) || isKnownError(type));
  }

  private static boolean namesKnownError(String name) {
    try {
      return isKnownError(Class.forName(name, false, GrpcUtil.class.getClassLoader()));
    } catch (ClassNotFoundException | LinkageError _) {
      return false;
    }
  }

  private static boolean isKnownError(Class<?> type) {
    return Throwable.class.isAssignableFrom(type)
        && (type.getModule().equals(Object.class.getModule())
            || type.getName().startsWith("org.apache.ratis."));
  }
}
