package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What an operator does and reads in the console of a cluster with TLS. For one thread. */
record ConsoleTab(Browser browser, TestCluster cluster) {
  /** What one of each unit of a legend is worth. */
  private static final Map<String, Double> UNITS = Map.of("µs", 1e-6, "ms", 1e-3, "s", 1.0);

  /** Moves the pointer over a line's chart, and reads its legend at each time. */
  private static final String READ_CURVE =
      """
      (label => {
        const entry = () => [...document.querySelectorAll('.legend > span')]
            .find(each => each.textContent.startsWith(label));
        const figure = entry().closest('figure');
        const over = figure.querySelector('.u-over');
        const box = over.getBoundingClientRect();
        const values = new Map();
        over.dispatchEvent(new MouseEvent('mouseenter'));
        for (let x = 2; x < box.width - 1; x += 1) {
          over.dispatchEvent(new MouseEvent('mousemove',
              {movementX: 1, clientX: box.x + x, clientY: box.y + box.height / 2}));
          values.set(figure.querySelector('figcaption').textContent, entry().lastChild.textContent);
        }
        over.dispatchEvent(new MouseEvent('mouseleave'));
        return [...values.values()].join(';');
      })('LABEL')
      """;

  /** Opens a node's console in a tab that has no token. */
  void open(String node, String query) {
    String origin = "https://" + cluster.local().spec().httpAddress(node);
    browser.open(origin + "/livez");
    browser.await(() -> assertThat(browser.evaluate("location.href")).endsWith("/livez"));
    browser.evaluate("sessionStorage.clear()");
    browser.open(origin + "/" + query);
  }

  void signIn(String token) {
    browser.awaitText("#sign-in", "Paste a token");
    browser.type("#token", token);
    browser.click("#sign-in button");
  }

  /** The values of a line, oldest first, with NaN in its gaps. Times are in seconds. */
  List<Double> curve(String label) {
    return Stream.of(browser.evaluate(READ_CURVE.replace("LABEL", label)).split(";", -1))
        .map(ConsoleTab::number)
        .toList();
  }

  private static double number(String text) {
    String[] parts = text.replace("≥ ", "").replace(",", "").split(" ", -1);
    return text.equals("–")
        ? Double.NaN
        : Double.parseDouble(parts[0]) * (parts.length == 1 ? 1 : UNITS.get(parts[1]));
  }

  /** The calls under a line of five minutes, which has a value for each two seconds. */
  double calls(String label) {
    return curve(label).stream().filter(v -> !v.isNaN()).mapToDouble(v -> 2 * v).sum();
  }

  /** The selector of the slow period that a time lies in, once the page lists one. */
  String period(long millis) {
    String index =
        "[...document.querySelector('#why').children].findIndex(e => e.dataset.from <= %d && %d <= e.dataset.to)"
            .formatted(millis, millis);
    browser.await(() -> assertThat(browser.evaluate(index)).isNotEqualTo("-1"));
    return "#why > :nth-child(" + browser.evaluate(index + " + 1") + ")";
  }

  /** All of the page, also what is hidden. */
  String source() {
    return browser.evaluate("document.documentElement.outerHTML");
  }
}
