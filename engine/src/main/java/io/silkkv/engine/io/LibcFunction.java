package io.silkkv.engine.io;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;

/**
 * A function of the C library, for what the system can do and the JDK does not reach. It returns -1
 * when it fails, and leaves the cause in {@code errno}. Thread-safe.
 */
@SuppressWarnings("restricted")
public final class LibcFunction {
  private static final StructLayout STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO =
      STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

  /** Takes room for the {@link #STATE} and an array of the arguments, and returns a long. */
  private final MethodHandle handle;

  private LibcFunction(MethodHandle handle) {
    this.handle = handle;
  }

  /**
   * Links a function.
   *
   * @param result an int or a long
   * @throws UnsatisfiedLinkError if this system has none of that name
   */
  public static LibcFunction of(String name, MemoryLayout result, MemoryLayout... parameters) {
    return new LibcFunction(
        link(
                name,
                FunctionDescriptor.of(result, parameters),
                Linker.Option.captureCallState("errno"))
            .asSpreader(Object[].class, parameters.length)
            .asType(MethodType.methodType(long.class, MemorySegment.class, Object[].class)));
  }

  private static MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options) {
    return Linker.nativeLinker().downcallHandle(address(name), type, options);
  }

  /**
   * Where a function is, for one that takes another as its argument.
   *
   * @throws UnsatisfiedLinkError if this system has none of that name
   */
  public static MemorySegment address(String name) {
    return Linker.nativeLinker()
        .defaultLookup()
        .find(name)
        .orElseThrow(() -> new UnsatisfiedLinkError("the C library has no " + name));
  }

  /** Returns its result, or {@code -errno} if it fails. */
  @CanIgnoreReturnValue
  public long call(Object... arguments) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(STATE);
      long result = (long) handle.invokeExact(state, arguments);
      return result == -1 ? -state.get(JAVA_INT, ERRNO) : result;
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new LinkageError("a function of C has thrown", e);
    }
  }

  /** The failure that a negative result stands for, in the system's words. */
  public static IOException failure(String action, long result) {
    try {
      MemorySegment text =
          (MemorySegment)
              link("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT)).invokeExact((int) -result);
      return new IOException(action + " failed: " + text.reinterpret(Long.MAX_VALUE).getString(0));
    } catch (Throwable e) {
      return new IOException(action + " failed with errno " + -result, e);
    }
  }
}
