package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An application that has only {@link Key}s never needs their bytes. */
class KeyOverloadsTest {
  @ParameterizedTest
  @ValueSource(
      classes = {
        KvClient.class,
        AsyncKvClient.class,
        KvBatch.class,
        KvTransaction.class,
        KvView.class,
        KvLease.class,
        WriteResult.class,
        CommitResult.class,
        ScanOptions.class,
        WatchOptions.class,
        LockOptions.class
      })
  void eachCallOnBytesAlsoTakesAKey(Class<?> type) {
    List<Method> methods = List.of(type.getMethods());

    assertThat(methods)
        .filteredOn(
            method -> takesFirst(method, byte[].class) || takesFirst(method, String[].class))
        .allSatisfy(method ->
            assertThat(methods)
                .as("%s", method)
                .anyMatch(other ->
                    other.getName().equals(method.getName())
                        && other.getParameterCount() == method.getParameterCount()
                        && (takesFirst(other, Key.class) || takesFirst(other, Key[].class))));
  }

  private static boolean takesFirst(Method method, Class<?> parameter) {
    return method.getParameterCount() > 0 && method.getParameterTypes()[0] == parameter;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "2027|2027,2027-01,2027 b",
        "'2027 '|2027 b",
        "#|#1",
        "''|,#1,2027,2027 b,2027-01,2028"
      })
  void aTextPrefixFindsThePartsThatBeginWithIt(String start, String expected) {
    Key parent = Key.of("dir", 7);
    ScanOptions range = ScanOptions.textPrefix(parent, start);
    Stream<Key> keys =
        Stream.concat(
            Stream.<Object>of("", "#1", "2027", "2027 b", "2027-01", "2028", 2027, new byte[1])
                .map(part -> parent.and(part, "further")),
            Stream.of(parent, Key.of("dir", 8, "2027")));

    assertThat(
            keys.filter(key ->
                KeyOrder.inRange(ByteString.copyFrom(key.bytes()), range.start(), range.end())))
        .map(key -> key.text(2))
        .containsExactlyInAnyOrder(expected.split(",", -1));
  }
}
