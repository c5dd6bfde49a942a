package io.silkkv.ops.ingest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedRecordsTest {
  @ParameterizedTest
  @ValueSource(ints = {150, 2_000, 50_000, 1 << 30})
  void theLastValueOfEachKeyComesInKeyOrderWhateverTheMemory(int memoryBytes, @TempDir Path dir)
      throws IOException {
    Random random = new Random(memoryBytes);
    Map<String, String> model = new TreeMap<>();
    List<Map.Entry<String, String>> found = new ArrayList<>();
    try (SortedRecords sorted = new SortedRecords(dir, memoryBytes)) {
      for (int i = 0; i < 2_000; i++) {
        String key = Character.toString(random.nextInt(256)).repeat(1 + random.nextInt(3));
        String value = String.valueOf(i).repeat(random.nextInt(3));
        model.put(key, value);
        sorted.put(key.getBytes(ISO_8859_1), value.getBytes(ISO_8859_1));
      }
      SortedRecords.Cursor records = sorted.sorted();
      while (records.next()) {
        found.add(
            Map.entry(
                new String(records.copyKey(), ISO_8859_1),
                new String(records.copyValue(), ISO_8859_1)));
      }
    }
    assertThat(dir).isEmptyDirectory();
    assertThat(found).containsExactlyElementsOf(model.entrySet());
  }
}
