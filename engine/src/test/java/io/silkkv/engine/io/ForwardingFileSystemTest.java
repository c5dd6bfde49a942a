package io.silkkv.engine.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ForwardingFileSystemTest {
  /** A default that is not forwarded would quietly switch off what the files below can do. */
  @Test
  void everyOperationIsForwarded() {
    isForwarded(FileSystem.class, ForwardingFileSystem.class);
    isForwarded(ReadableFile.class, ForwardingFileSystem.ForwardingReadableFile.class);
    isForwarded(WritableFile.class, ForwardingFileSystem.ForwardingWritableFile.class);
  }

  private static void isForwarded(Class<?> contract, Class<?> base) {
    for (Method method : contract.getMethods()) {
      assertThat(base.getDeclaredMethods())
          .as("%s of %s", method.getName(), base.getSimpleName())
          .anyMatch(own ->
              own.getName().equals(method.getName())
                  && !Modifier.isAbstract(own.getModifiers())
                  && Arrays.equals(own.getParameterTypes(), method.getParameterTypes()));
    }
  }
}
