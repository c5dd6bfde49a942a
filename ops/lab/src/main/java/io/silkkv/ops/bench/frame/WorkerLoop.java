package io.silkkv.ops.bench.frame;

import com.google.errorprone.annotations.FormatMethod;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.load.LoadProgress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The process behind a {@link Worker}: it makes one object, and calls it as the parent says. */
public final class WorkerLoop {
  /** What the object sees of the parent. Thread-safe. */
  public record Parent(Console console) implements LoadProgress.Listener {
    @FormatMethod
    public void note(String format, Object... arguments) {
      tell(Wire.Kind.NOTE, String.format(Locale.ROOT, format, arguments));
    }

    @Override
    public void progress(LoadProgress progress) {
      tell(Wire.Kind.PROGRESS, progress);
    }

    public LongSupplier nanoClock() {
      return console.nanoClock();
    }

    private void tell(Wire.Kind kind, @Nullable Object body) {
      console.out().println(Wire.GSON.toJson(new Wire.Reply(kind, Wire.GSON.toJsonTree(body))));
      console.out().flush();
    }
  }

  private final Parent parent;

  /** For the thread that calls. */
  private @Nullable Object service;

  private WorkerLoop(Parent parent) {
    this.parent = parent;
  }

  /** Returns when the input ends, even during a call: the parent is gone, or has given up. */
  public static void serve(Console console) throws IOException {
    WorkerLoop loop = new WorkerLoop(new Parent(console));
    ExecutorService caller = Executors.newSingleThreadExecutor();
    try (var lines =
        new BufferedReader(new InputStreamReader(console.in(), StandardCharsets.UTF_8))) {
      lines.lines().forEach(line -> caller.execute(() -> loop.answer(line)));
    } finally {
      caller.shutdownNow();
    }
  }

  private void answer(String line) {
    try {
      parent.tell(Wire.Kind.RESULT, run(Wire.GSON.fromJson(line, Wire.Call.class)));
    } catch (InvocationTargetException e) {
      fail(Objects.requireNonNull(e.getCause()));
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      fail(e);
    }
  }

  private void fail(Throwable cause) {
    if (cause instanceof OpsException known) {
      parent.tell(
          Wire.Kind.FAILURE,
          new Wire.Failure(known.exitCode(), String.valueOf(known.getMessage())));
    } else {
      cause.printStackTrace(parent.console().err());
      parent.tell(Wire.Kind.FAILURE, new Wire.Failure(ExitCode.FAULT, cause.toString()));
    }
  }

  private @Nullable Object run(Wire.Call call) throws ReflectiveOperationException {
    if (service == null) {
      Constructor<?> constructor = Class.forName(call.name()).getConstructors()[0];
      Object[] arguments = arguments(call, constructor.getGenericParameterTypes());
      arguments[0] = parent;
      service = constructor.newInstance(arguments);
      return null;
    }
    for (Method method : service.getClass().getMethods()) {
      if (method.getName().equals(call.name())) {
        return method.invoke(service, arguments(call, method.getGenericParameterTypes()));
      }
    }
    throw new NoSuchMethodException(call.name());
  }

  /** The last parameters are those of the call. */
  private static Object[] arguments(Wire.Call call, Type[] types) {
    Object[] arguments = new Object[types.length];
    int first = types.length - call.arguments().size();
    for (int i = first; i < types.length; i++) {
      arguments[i] = Wire.GSON.fromJson(call.arguments().get(i - first), types[i]);
    }
    return arguments;
  }
}
