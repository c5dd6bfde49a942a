package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/** One tab of headless Chromium, driven through its DevTools protocol. For one thread. */
final class Browser implements AutoCloseable, WebSocket.Listener {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Gson GSON = new Gson();

  private final Process process;
  private final Map<Integer, CompletableFuture<JsonObject>> calls = new ConcurrentHashMap<>();
  private final List<String> complaints = new CopyOnWriteArrayList<>();
  private final StringBuilder message = new StringBuilder();
  private @Nullable WebSocket socket;
  private @Nullable String session;
  private int lastCall;

  Browser() throws IOException {
    // Not a temporary directory: the browser's children may write to it while it is deleted.
    Path profile = Files.createTempDirectory(Path.of("target"), "chromium").toAbsolutePath();
    process =
        new ProcessBuilder(
                "chromium",
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-background-networking",
                "--disable-component-update",
                "--no-proxy-server",
                "--hide-scrollbars",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "about:blank")
            .redirectErrorStream(true)
            .redirectOutput(profile.resolve("chromium.log").toFile())
            .start();
    try {
      List<String> port =
          TestCluster.within(LIMIT)
              .until(
                  () -> Files.readAllLines(profile.resolve("DevToolsActivePort")),
                  lines -> lines.size() == 2);
      URI address = URI.create("ws://127.0.0.1:" + port.get(0) + port.get(1));
      HttpClient http = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
      socket = http.newWebSocketBuilder().buildAsync(address, this).join();
      String tab =
          call("Target.createTarget", Map.of("url", "about:blank")).get("targetId").getAsString();
      session =
          call("Target.attachToTarget", Map.of("targetId", tab, "flatten", true))
              .get("sessionId")
              .getAsString();
      call("Runtime.enable", Map.of());
      call("Log.enable", Map.of());
      // The nodes of a test have a CA of their own.
      call("Security.setIgnoreCertificateErrors", Map.of("ignore", true));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
    message.append(part);
    if (last) {
      JsonObject whole = JsonParser.parseString(message.toString()).getAsJsonObject();
      message.setLength(0);
      String text = whole.toString();
      CompletableFuture<JsonObject> call =
          whole.has("id") ? calls.remove(whole.get("id").getAsInt()) : null;
      if (call != null) {
        call.complete(whole);
      } else if (isComplaint(text)) {
        complaints.add(text);
      }
    }
    from.request(1);
    return null;
  }

  /**
   * Tests make calls of the API fail, but never an asset, and none is malformed. Chromium drops its
   * requests when the host's network changes, so no container may start or end beside it.
   */
  private static boolean isComplaint(String event) {
    boolean failedCall =
        event.contains("\"source\":\"network\"")
            && !event.contains("/assets/")
            && !event.contains("status of 400");
    return event.contains("Runtime.exceptionThrown")
        || (event.contains("\"level\":\"error\"") && !failedCall);
  }

  JsonObject call(String method, Map<String, ?> parameters) {
    CompletableFuture<JsonObject> answer = new CompletableFuture<>();
    calls.put(++lastCall, answer);
    Map<String, Object> request =
        new HashMap<>(Map.of("id", lastCall, "method", method, "params", parameters));
    if (session != null) {
      request.put("sessionId", session);
    }
    Objects.requireNonNull(socket).sendText(GSON.toJson(request), true).join();
    JsonObject reply = answer.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    assertThat(reply.has("result")).as("%s: %s", method, reply).isTrue();
    return reply.getAsJsonObject("result");
  }

  void open(String url) {
    call("Page.navigate", Map.of("url", url));
  }

  void resize(int width, int height) {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Light or dark. */
  void prefer(String scheme) {
    call(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  /** The value of a JavaScript expression, as text. */
  String evaluate(String expression) {
    JsonObject result =
        call("Runtime.evaluate", Map.of("expression", "String(" + expression + ")"));
    assertThat(result.has("exceptionDetails")).as("%s", result).isFalse();
    return result.getAsJsonObject("result").get("value").getAsString();
  }

  private static String element(String selector) {
    return "document.querySelector(" + GSON.toJson(selector) + ")";
  }

  /** What a person sees of an element. */
  String text(String selector) {
    return evaluate(
        "[" + element(selector) + "].filter(e => e?.checkVisibility()).map(e => e.innerText)");
  }

  void awaitText(String selector, String... parts) {
    await(() -> assertThat(text(selector)).contains(parts));
  }

  /** Until the assertions of a check hold. */
  void await(ThrowingRunnable check) {
    TestCluster.within(LIMIT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(250))
        .failFast(() -> assertThat(complaints).isEmpty())
        .untilAsserted(check);
  }

  void click(String selector) {
    evaluate(element(selector) + ".click()");
  }

  void type(String selector, String text) {
    evaluate(element(selector) + ".value = " + GSON.toJson(text));
    evaluate(element(selector) + ".dispatchEvent(new Event('input'))");
  }

  /** Chooses a value of a list or a date field. */
  void choose(String selector, String value) {
    // At once, or the page may draw the old value again in between.
    evaluate(
        "Object.assign(%s, {value: %s}).dispatchEvent(new Event('change'))"
            .formatted(element(selector), GSON.toJson(value)));
  }

  /**
   * Does something with the real mouse at the middle of an element, which another may cover.
   *
   * @param type mouseMoved, mousePressed or mouseReleased
   */
  void useMouse(String selector, String type) {
    evaluate(element(selector) + ".scrollIntoView({block: 'nearest'})");
    JsonObject box =
        GSON.fromJson(
            evaluate("JSON.stringify(" + element(selector) + ".getBoundingClientRect())"),
            JsonObject.class);
    double x = box.get("x").getAsDouble() + box.get("width").getAsDouble() / 2;
    double y = box.get("y").getAsDouble() + box.get("height").getAsDouble() / 2;
    String button = type.equals("mouseMoved") ? "none" : "left";
    call(
        "Input.dispatchMouseEvent",
        Map.of("type", type, "x", x, "y", y, "button", button, "clickCount", 1));
  }

  /** Lets the requests fail whose URLs match one of these patterns, and no others. */
  void block(String... patterns) {
    call("Network.enable", Map.of());
    call("Network.setBlockedURLs", Map.of("urls", List.of(patterns)));
  }

  /** Drags the mouse across an element, between two parts of its width. */
  void drag(String selector, double from, double to) {
    mouse(selector, "mouseenter", from);
    mouse(selector, "mousemove", from);
    mouse(selector, "mousedown", from);
    mouse(selector, "mousemove", to);
    mouse(selector, "mouseup", to);
  }

  private void mouse(String selector, String event, double part) {
    String script =
        """
        (target => {
          const box = target.getBoundingClientRect();
          target.dispatchEvent(new MouseEvent('%s', {bubbles: true, movementX: 1,
              clientX: box.x + %s * box.width, clientY: box.y + box.height / 2}));
        })(%s)
        """;
    evaluate(script.replace("\n", " ").formatted(event, part, element(selector)));
  }

  /** Leaves a picture of the window in {@code target/console}. */
  void photograph(String name) throws IOException {
    String png = call("Page.captureScreenshot", Map.of()).get("data").getAsString();
    Path folder = Files.createDirectories(Path.of("target", "console"));
    Files.write(folder.resolve(name + ".png"), Base64.getDecoder().decode(png));
  }

  /**
   * Uncaught errors of scripts, assets that did not load, and what the content security policy has
   * blocked.
   */
  List<String> complaints() {
    return List.copyOf(complaints);
  }

  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroyForcibly().onExit().join();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
