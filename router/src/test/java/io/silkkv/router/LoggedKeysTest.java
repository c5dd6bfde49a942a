package io.silkkv.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoggedKeysTest {
  @ParameterizedTest
  @CsvSource({
    "redis/sess:Zq3vT8kXw1Lm, redis/sess:",
    "user/17, user/",
    "hunter, ''",
    "session#Zq3vT8kXw1Lm#, session#",
    "order#open#%b17#, order#open#",
    "user#deadbeef, user#",
    "session/Zq3vT8kXw1Lm/data, session/",
    "otp:481516:tries, otp:",
    "v2/3b241101-e2bb-4255-8caf-4136c566a962/, v2/",
    "mail/ada@example.com/reset, mail/",
    "a/\"quoted\"/b, a/"
  })
  void onlyTheWordsBeforeADelimiterStay(String key, String shown) {
    String logged = LoggedKeys.show(ByteString.copyFromUtf8(key));
    assertThat(logged).matches('"' + shown + "#[0-9a-f]{8}\"");
    assertThat(logged).isEqualTo('"' + LoggedKeys.conceal(key) + '"');
    assertThat(LoggedKeys.concealIn(logged)).isEqualTo(logged);
  }

  @Test
  void theHashIsThatOfSha256sum() {
    assertThat(LoggedKeys.conceal("abc")).isEqualTo("#ba7816bf");
  }

  @Test
  void aTextKeepsItsPrefixesAndLosesEvenAKeyThatIsCutShort() {
    assertThat(LoggedKeys.concealIn("from \"\" over \"orders/\" to \"abc"))
        .isEqualTo("from \"\" over \"orders/\" to \"#ba7816bf");
  }
}
