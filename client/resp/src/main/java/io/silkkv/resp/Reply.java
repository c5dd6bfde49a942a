package io.silkkv.resp;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An answer, which can be written in RESP2 and in RESP3. Texts are {@link Bytes}. */
sealed interface Reply {
  /** The largest reply, by {@link #size}. */
  long MAX_BYTES = 32 << 20;

  /** What each element counts besides its text: more than its framing, and about its heap. */
  int ELEMENT_BYTES = 32;

  Reply OK = new Line('+', "OK");
  Reply NIL = new Nil('$');
  Reply NIL_ARRAY = new Nil('*');

  static Reply status(String text) {
    return new Line('+', text);
  }

  /** The first word is the error's code. */
  static Reply error(String text) {
    return new Line('-', text.replace('\r', ' ').replace('\n', ' '));
  }

  static Reply of(long number) {
    return new Line(':', Long.toString(number));
  }

  static Reply of(boolean yes) {
    return of(yes ? 1 : 0);
  }

  static Reply bulk(@Nullable String text) {
    return text == null ? NIL : new Bulk(text, "");
  }

  /** Prose, which tools print as it is. */
  static Reply verbatim(String text) {
    return new Bulk(text, "txt:");
  }

  static Reply array(List<Reply> elements) {
    return new Aggregate('*', elements);
  }

  static Reply array(Reply... elements) {
    return array(List.of(elements));
  }

  /** Stops once the array exceeds {@link #MAX_BYTES}, which fails its round. */
  static Reply array(List<String> words, Function<String, Reply> answer) {
    List<Reply> elements = new ArrayList<>(words.size());
    long size = ELEMENT_BYTES;
    for (int i = 0; i < words.size() && size <= MAX_BYTES; i++) {
      elements.add(answer.apply(words.get(i)));
      size += elements.get(i).size();
    }
    return new Aggregate('*', elements, size);
  }

  static Reply bulks(Collection<String> texts) {
    return array(texts.stream().map(Reply::bulk).toList());
  }

  static Reply map(List<Reply> keysAndValues) {
    return new Aggregate('%', keysAndValues);
  }

  static Reply set(List<Reply> elements) {
    return new Aggregate('~', elements);
  }

  /** At least the bytes that it writes. */
  long size();

  void write(ByteBuf out, boolean resp3);

  boolean isError();

  private static void line(ByteBuf out, char type, String text) {
    out.writeByte(type);
    rest(out, text);
  }

  private static void rest(ByteBuf out, String text) {
    out.writeBytes(Bytes.of(text)).writeByte('\r').writeByte('\n');
  }

  /** A status, an error or a number. */
  record Line(char type, String text) implements Reply {
    @Override
    public boolean isError() {
      return type == '-';
    }

    @Override
    public long size() {
      return ELEMENT_BYTES + (long) text.length();
    }

    @Override
    public void write(ByteBuf out, boolean resp3) {
      line(out, type, text);
    }
  }

  /** RESP2 has one for strings and one for arrays. */
  record Nil(char type) implements Reply {
    @Override
    public boolean isError() {
      return false;
    }

    @Override
    public long size() {
      return ELEMENT_BYTES;
    }

    @Override
    public void write(ByteBuf out, boolean resp3) {
      line(out, resp3 ? '_' : type, resp3 ? "" : "-1");
    }
  }

  /**
   * Any bytes.
   *
   * @param format such as {@code txt:} makes it a verbatim string in RESP3; else empty
   */
  record Bulk(String text, String format) implements Reply {
    @Override
    public boolean isError() {
      return false;
    }

    @Override
    public long size() {
      return ELEMENT_BYTES + (long) text.length();
    }

    @Override
    public void write(ByteBuf out, boolean resp3) {
      rest(out, writeHead(out, resp3));
    }

    /** Returns what must follow, without its line end. */
    String writeHead(ByteBuf out, boolean resp3) {
      boolean verbatim = resp3 && !format.isEmpty();
      String body = verbatim ? format + text : text;
      line(out, verbatim ? '=' : '$', Integer.toString(body.length()));
      return body;
    }
  }

  /** An array, a map or a set; RESP2 has only arrays. */
  record Aggregate(char type, List<Reply> elements, long size) implements Reply {
    Aggregate(char type, List<Reply> elements) {
      this(type, elements, sizeOf(elements));
    }

    private static long sizeOf(List<Reply> elements) {
      long size = ELEMENT_BYTES;
      for (Reply element : elements) {
        size += element.size();
      }
      return size;
    }

    @Override
    public boolean isError() {
      return false;
    }

    @Override
    public void write(ByteBuf out, boolean resp3) {
      writeHead(out, resp3);
      elements.forEach(element -> element.write(out, resp3));
    }

    void writeHead(ByteBuf out, boolean resp3) {
      int count = resp3 && type == '%' ? elements.size() / 2 : elements.size();
      line(out, resp3 ? type : '*', Integer.toString(count));
    }
  }
}
