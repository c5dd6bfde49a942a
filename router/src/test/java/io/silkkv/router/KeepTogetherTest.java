package io.silkkv.router;

import static io.silkkv.router.TestMaps.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.WriteRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeepTogetherTest {
  @ParameterizedTest
  @CsvSource({
    "2:/, user/42/name, user/42/",
    "2:/, user/42, user/42",
    "1:::, a:b::c, a:b::",
    "1:\\x00, a\\x00b, a\\x00",
    "prefix:2, abc, ab",
    "none, abc, abc"
  })
  void theNearestCutLeavesAFamilyWhole(String rule, String of, String before) {
    assertThat(KeepTogether.parse(rule).cutBefore(key(of))).isEqualTo(key(before));

    assertThat(KeepTogether.parse(rule)).hasToString(rule);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1:/", "2:/", "1://", "prefix:2"})
  void noAllowedCutSeparatesKeysThatBelongTogether(String text) {
    KeepTogether rule = KeepTogether.parse(text);
    List<ByteString> keys = new ArrayList<>(List.of(ByteString.EMPTY));
    for (int i = 0; keys.get(i).size() < 4; i++) {
      for (String last : List.of("/", "0", "\\xff")) {
        keys.add(keys.get(i).concat(key(last)));
      }
    }
    keys.sort(KeyOrder::compare);
    for (int i = 1; i < keys.size(); i++) {
      assertThat(rule.allowsCut(keys.get(i)))
          .as(KeyText.show(keys.get(i)))
          .isEqualTo(!rule.joins(keys.get(i - 1), keys.get(i)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "0:/", "2:", "prefix:0", "prefix:x", "NONE", "99999999999:/"})
  void aMalformedRuleIsRefusedWithExamples(String text) {
    assertThatThrownBy(() -> KeepTogether.parse(text))
        .hasMessageStartingWith("'" + text + "' is no keep-together rule; write 2:/");
  }

  @Test
  void aWriteAcrossShardsIsToldTheRule() {
    ShardMap map = TestMaps.map("a/1/m");
    assertThat(refusal(map, "a/0/a", "b")).contains("cluster.keep-together is not set");

    map = map.withPolicy(map.policy().withKeepTogether(KeepTogether.parse("2:/")));
    assertThat(refusal(map, "a/0/a", "b"))
        .endsWith(
            "cluster.keep-together=2:/ keeps keys that are equal up to the 2nd \"/\" in one shard");
    assertThat(refusal(map, "a/1/a", "a/1/z")).contains("this cut was made by hand");
  }

  private static String refusal(ShardMap map, String... keys) {
    WriteRequest.Builder write = WriteRequest.newBuilder();
    for (String each : keys) {
      Mutation.Builder mutation = Mutation.newBuilder();
      mutation.getDeleteBuilder().setKey(key(each));
      write.addMutations(mutation);
    }
    return ((Routing.WriteRoute.Refused) Routing.route(map, write.build())).error().getMessage();
  }
}
