package io.silkkv.resp;

/**
 * A string. The first change copies it, and further ones work in place. See {@link Value} for the
 * format. Not thread-safe.
 */
final class StringValue implements Value {
  private static final long REDIS_MAX_BYTES = 512 << 20;

  /** A {@link StringBuilder} only if it is this object's own. */
  private CharSequence chars;

  StringValue(CharSequence chars) {
    checkLength(chars.length(), hasHeader(chars));
    this.chars = chars;
  }

  /** Valid until the next change. */
  CharSequence chars() {
    return chars;
  }

  /** Overwrites from an offset on, after filling a gap with zeros. A refusal changes nothing. */
  void write(long offset, String part, WorkBudget effort) {
    checkLength(offset, false);
    int start = (int) offset;
    int length = Math.max(chars.length(), start + part.length());
    checkLength(length, length > MAX_BYTES - Value.START && wouldHaveHeader(start, part));
    effort.copy(length - (chars instanceof StringBuilder ? chars.length() : 0));
    StringBuilder own =
        chars instanceof StringBuilder builder ? builder : new StringBuilder(chars.toString());
    chars = own;
    own.setLength(Math.max(own.length(), start));
    // StringBuilder.replace would move all that follows.
    int inside = Math.min(part.length(), own.length() - start);
    for (int i = 0; i < inside; i++) {
      own.setCharAt(start + i, part.charAt(i));
    }
    own.append(part.substring(inside));
  }

  private boolean wouldHaveHeader(int offset, String part) {
    var head = new StringBuilder(chars.subSequence(0, Math.min(chars.length(), HEADER.length())));
    head.setLength(HEADER.length());
    for (int i = offset; i < Math.min(HEADER.length(), offset + part.length()); i++) {
      head.setCharAt(i, part.charAt(i - offset));
    }
    return hasHeader(head);
  }

  private static boolean hasHeader(CharSequence text) {
    return text.length() >= HEADER.length()
        && text.charAt(0) == HEADER.charAt(0)
        && HEADER.contentEquals(text.subSequence(0, HEADER.length()));
  }

  private static void checkLength(long length, boolean escaped) {
    long bytes = length + (escaped ? Value.START : 0);
    if (bytes > MAX_BYTES) {
      String text = "ERR string exceeds maximum allowed size (proto-max-bulk-len)";
      throw bytes < REDIS_MAX_BYTES ? Refusal.ownLimit(text) : new Refusal(text);
    }
  }

  @Override
  public long bytes() {
    return chars.length();
  }

  @Override
  public byte[] encode() {
    return Bytes.of(hasHeader(chars) ? HEADER + "s" + chars : chars.toString());
  }
}
