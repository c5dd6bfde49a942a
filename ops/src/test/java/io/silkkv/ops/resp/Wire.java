package io.silkkv.ops.resp;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A Redis client that shows replies as they come: a line with its type, or a list that begins with
 * one.
 */
final class Wire implements AutoCloseable {
  private final Socket socket;
  private final InputStream in;

  Wire(int port) throws IOException {
    this(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  Wire(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream());
  }

  Object call(String... words) throws IOException {
    return pipeline(List.of(List.of(words))).get(0);
  }

  List<Object> pipeline(List<List<String>> commands) throws IOException {
    send(commands);
    return read(commands.size());
  }

  void send(List<List<String>> commands) throws IOException {
    var text = new StringBuilder();
    for (List<String> words : commands) {
      text.append('*').append(words.size()).append("\r\n");
      words.forEach(word ->
          text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n"));
    }
    send(text.toString());
  }

  void send(String bytes) throws IOException {
    socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  void endOutput() throws IOException {
    socket.shutdownOutput();
  }

  boolean isAtEnd() throws IOException {
    return in.read() < 0;
  }

  List<Object> read(int replies) throws IOException {
    List<Object> all = new ArrayList<>();
    for (int i = 0; i < replies; i++) {
      all.add(read());
    }
    return all;
  }

  Object read() throws IOException {
    String line = line();
    char type = line.charAt(0);
    if ("$=*%~".indexOf(type) < 0 || line.endsWith("-1")) {
      return type == '$' ? "nil" : line;
    }
    int count = Integer.parseInt(line.substring(1));
    if (type == '$' || type == '=') {
      return type + new String(in.readNBytes(count), StandardCharsets.ISO_8859_1) + line();
    }
    List<Object> elements = read(type == '%' ? 2 * count : count);
    elements.add(0, String.valueOf(type));
    return elements;
  }

  private String line() throws IOException {
    var line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the connection ended behind: " + line);
      }
      line.append((char) next);
    }
    return line.substring(0, line.length() - 1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
