package io.silkkv.ops.chaos.check;

import io.silkkv.ops.chaos.history.Element;
import io.silkkv.ops.chaos.history.ScanResult;
import io.silkkv.router.Plural;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * A scan shows every element that was there all the time that it took, and none that was not there
 * at any moment of it; in order, each once, whatever shards the range spans. A scan after all work
 * is done so says whether an acknowledged element was lost.
 */
public final class SetCheck {
  /** Name of what is checked, in findings. */
  public static final String NAME = "set and scans";

  private static final int EXAMPLES = 5;

  private final NavigableMap<String, Element> elements = new TreeMap<>();

  /**
   * @param elements all that anybody ever tried to add
   */
  public SetCheck(Collection<Element> elements) {
    elements.forEach(element -> this.elements.put(element.key(), element));
  }

  /** Judges one scan. */
  public List<Finding> check(ScanResult result) {
    List<Finding> findings = new ArrayList<>();
    List<String> problems = new ArrayList<>(order(result));
    for (String key : result.found()) {
      Element element = elements.get(key);
      if (element == null) {
        problems.add(key + " was found, but nobody ever added it");
      } else if (!element.mayShow(result.called(), result.ended())) {
        problems.add(
            key
                + " was found, but "
                + (element.removedAt() < result.called()
                    ? "had been removed before"
                    : "was not added then: it was refused, or came later"));
      }
    }
    Set<String> found = Set.copyOf(result.found());
    Map<String, Element> range = elements.subMap(result.from(), result.to());
    for (Element element : range.values()) {
      if (element.mustShow(result.called(), result.ended()) && !found.contains(element.key())) {
        problems.add(element.key() + " is missing, though its addition was acknowledged before");
      }
    }
    if (!problems.isEmpty()) {
      findings.add(
          new Finding(
              NAME,
              "a "
                  + (result.reverse() ? "reverse " : "")
                  + "scan from "
                  + result.from()
                  + " to "
                  + result.to()
                  + " with "
                  + Plural.of(result.found().size(), "key")
                  + " has "
                  + problems.size()
                  + (problems.size() == 1 ? " fault: " : " faults, first: ")
                  + problems.get(0),
              problems.subList(0, Math.min(EXAMPLES, problems.size()))));
    }
    return findings;
  }

  private static List<String> order(ScanResult result) {
    List<String> problems = new ArrayList<>();
    for (int i = 1; i < result.found().size(); i++) {
      int order = result.found().get(i - 1).compareTo(result.found().get(i));
      if (result.reverse() ? order <= 0 : order >= 0) {
        problems.add(
            result.found().get(i) + " came after " + result.found().get(i - 1) + ": wrong order");
      }
    }
    for (String key : result.found()) {
      if (key.compareTo(result.from()) < 0 || key.compareTo(result.to()) >= 0) {
        problems.add(key + " was found outside of the range");
      }
    }
    return problems;
  }
}
