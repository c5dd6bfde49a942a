package io.silkkv.router;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A network address, and the one parser of {@code host:port} for clients, commands and nodes. A
 * host name may have underscores, as those of Docker's services do; {@code java.net.URI} finds no
 * host in such a name.
 *
 * @param host a name or an IP address, without brackets
 * @param port 1 to 65535
 */
public record HostPort(String host, int port) {
  private static final String IPV6 =
      "[\\p{XDigit}.]*:[\\p{XDigit}.]*:[\\p{XDigit}:.]*(?:%[\\w.-]+)?";
  private static final String HOST = "[\\w.-]+|" + IPV6;
  private static final Pattern FORM =
      Pattern.compile("(?:\\[(" + HOST + ")]|(" + HOST + ")):(\\d{1,5})");

  /**
   * Reads an address to connect to. An IPv6 address needs brackets, because otherwise its last
   * group would pass for a port that was forgotten.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static HostPort parse(String text) {
    HostPort address = parseWithOptionalBrackets(text);
    if (address.isIpv6() && !text.startsWith("[")) {
      throw malformed(text);
    }
    return address;
  }

  /** Like {@link #parse}, for a node's own addresses, such as {@code :::7400}. */
  public static HostPort parseWithOptionalBrackets(String text) {
    Matcher parts = FORM.matcher(text);
    int port = parts.matches() ? Integer.parseInt(parts.group(3)) : 0;
    if (port < 1 || port > 65535) {
      throw malformed(text);
    }
    return new HostPort(Objects.requireNonNullElse(parts.group(1), parts.group(2)), port);
  }

  private static IllegalArgumentException malformed(String text) {
    return new IllegalArgumentException(
        "'"
            + text
            + "' is not host:port, e.g. 127.0.0.1:7400 or [::1]:7400, with a port from 1 to 65535");
  }

  private boolean isIpv6() {
    return host.contains(":");
  }

  @Override
  public String toString() {
    return (isIpv6() ? "[" + host + "]" : host) + ":" + port;
  }
}
