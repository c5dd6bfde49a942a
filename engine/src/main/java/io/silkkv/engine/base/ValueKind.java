package io.silkkv.engine.base;

/** What an internal entry says about its key. The codes are part of the file format. */
public enum ValueKind {
  DELETE(0),
  PUT(1),

  /** A put with an {@link ExpiringValue}. Like any put, it stays until it is deleted. */
  EXPIRING(2),
  /** A put, with or without a TTL, whose value is in a blob file. Only tables hold these. */
  REFERENCE(3);

  private final int code;

  ValueKind(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /** Whether the entry has no value and only hides older entries of its key. */
  public boolean isTombstone() {
    return switch (this) {
      case DELETE -> true;
      case PUT, EXPIRING, REFERENCE -> false;
    };
  }

  /**
   * @throws IllegalArgumentException for a code that no kind has
   */
  public static ValueKind of(int code) {
    return switch (code) {
      case 0 -> DELETE;
      case 1 -> PUT;
      case 2 -> EXPIRING;
      case 3 -> REFERENCE;
      default -> throw new IllegalArgumentException("unknown value kind " + code);
    };
  }
}
