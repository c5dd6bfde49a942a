package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowerRatesTest {
  /** A rate of 0 stands for none. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "like nodes go by the slowest, 3, 100, 90 80, 80",
    "a slow minority slows nobody, 3, 0, 0 10, 0",
    "nor while another is silent, 3, 0, 10, 0",
    "it takes at most half, 3, 100, 0 10, 50",
    "a slow majority counts, 3, 0, 12 10, 10",
    "two of five are a minority, 5, 0, 0 0 10 10, 0",
    "three of five are not, 5, 0, 0 12 10 10, 10",
    "one of two is needed for a majority, 2, 0, 10, 10"
  })
  void whatFollowersAllow(String name, int voters, String leader, String followers, String rate) {
    List<Map<Long, Long>> reports =
        Stream.of(followers.split(" ")).map(FollowerRatesTest::rates).toList();

    assertThat(FollowerRates.allowed(rates(leader), reports, voters))
        .as(name)
        .isEqualTo(rates(rate));
  }

  private static Map<Long, Long> rates(String rate) {
    return rate.equals("0") ? Map.of() : Map.of(7L, Long.parseLong(rate));
  }
}
