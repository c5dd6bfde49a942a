package io.silkkv.engine.setting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.setting.Declaration.Audience;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatalogTest {
  private final Catalog<Declaration<?>> catalog = new Catalog<>("knob", "brake");
  private final Declaration<Integer> workers = declare("disk-read-workers", "4", Audience.USERS);
  private final Declaration<Integer> weight = declare("weight", "auto", Audience.USERS);
  private final Declaration<Integer> trial = declare("trial", "1", Audience.CONTRIBUTORS);

  private Declaration<Integer> declare(String key, String defaultText, Audience audience) {
    return catalog.add(new Declaration<>(key, ValueType.count(1, 9), defaultText, "", audience));
  }

  private Values read(String... pairs) {
    return catalog.read(List.of(pairs));
  }

  @Test
  void whatIsNotGivenHasItsDefaultAndALaterValueWins() {
    Values values = read("weight=2", " weight = 3 ");

    assertThat(values.get(weight)).isEqualTo(3);
    assertThat(values.get(workers)).isEqualTo(4);
  }

  @Test
  void autoTakesAValueBackOnlyWhereItIsTheDefault() {
    assertThat(read("weight=2", "weight=auto").find(weight)).isEmpty();
    assertThatThrownBy(() -> read("trial=auto")).hasMessage("trial: 'auto' must be a whole number");
  }

  @Test
  void aSettingForContributorsIsTakenButNeverSuggested() {
    assertThat(read("trial=2").get(trial)).isEqualTo(2);
    assertThatThrownBy(() -> read("trail=2"))
        .hasMessage("unknown knob 'trail'; did you mean 'weight'?");
  }

  @Test
  void aPartOfANameSuggestsTheWhole() {
    assertThatThrownBy(() -> catalog.find("workers", "the file"))
        .hasMessage("unknown knob 'workers' in the file; did you mean 'disk-read-workers'?");
  }

  @Test
  void aRemovedNameIsRefusedWithWhatToDo() {
    assertThatThrownBy(() -> catalog.find("brake", "the file"))
        .hasMessage("knob 'brake' has no effect and was removed; delete it from the file");
  }

  @Test
  void aNameIsNeverDeclaredTwice() {
    for (String name : List.of("weight", "brake")) {
      assertThatThrownBy(() -> declare(name, "1", Audience.USERS)).hasMessageContaining(name);
    }
  }

  @Test
  void allThatIsWrongIsNamedAtOnce() {
    assertThatThrownBy(() -> read("weight=10", "brake=1", "trial"))
        .hasMessageContainingAll(
            "weight: '10' must be at most 9", "'brake'", "trial must be given");
  }
}
