package io.silkkv.ops.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.chaos.history.Element;
import io.silkkv.ops.chaos.history.ScanResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class SetCheckTest {
  private final Element kept = added("a", 0, 10);
  private final Element removed = added("b", 0, 10);
  private final Element late = added("c", 90, 120);
  private final Element unknown = new Element("d", 4);
  private final Element refused = new Element("e", 5);

  SetCheckTest() {
    removed.removeCalled(20);
    removed.removeDone(30);
    unknown.addCalled(5);
    refused.addCalled(5);
    refused.addRefused();
  }

  private static Element added(String key, long called, long done) {
    Element element = new Element(key, key.charAt(0));
    element.addCalled(called);
    element.addDone(done);
    return element;
  }

  private List<Finding> check(long called, long ended, boolean reverse, String... found) {
    return new SetCheck(List.of(kept, removed, late, unknown, refused))
        .check(new ScanResult(called, ended, "a", "x", reverse, List.of(found)));
  }

  private static void only(List<Finding> findings, String... words) {
    assertThat(findings).singleElement().extracting(Finding::text).asString().contains(words);
  }

  @Test
  void aScanShowsWhatIsThereAndPerhapsWhatIsUnderWay() {
    assertThat(check(50, 60, false, "a")).isEmpty();
    assertThat(check(50, 60, false, "a", "d")).isEmpty();
    assertThat(check(50, 100, false, "a", "c")).isEmpty();
    assertThat(check(50, 100, true, "d", "a")).isEmpty();
    assertThat(check(25, 40, false, "a", "b")).isEmpty();
    assertThat(check(15, 40, false, "a")).isEmpty();
  }

  @Test
  void aLostElementIsFound() {
    only(check(50, 60, false), "a is missing");
    only(check(130, 140, false, "a"), "c is missing");
  }

  @Test
  void anElementThatCameBackIsFound() {
    only(check(50, 60, false, "a", "b"), "b was found", "removed before");
  }

  @Test
  void anElementOfARefusedAdditionIsFound() {
    only(check(50, 60, false, "a", "e"), "e was found", "refused");
  }

  @Test
  void anElementOfTheFutureOrOfNobodyIsFound() {
    only(check(50, 60, false, "a", "c"), "c was found");
    only(check(50, 60, false, "a", "zz"), "zz");
    only(check(50, 60, false, "a", "m"), "nobody ever added");
  }

  @Test
  void wrongOrderAndTwiceTheSameKeyAreFound() {
    only(check(50, 60, false, "d", "a"), "wrong order");
    only(check(50, 60, false, "a", "a"), "wrong order");
    only(check(50, 60, true, "a", "d"), "wrong order");
  }
}
