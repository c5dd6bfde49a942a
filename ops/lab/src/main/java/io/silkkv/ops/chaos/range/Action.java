package io.silkkv.ops.chaos.range;

/** What a call does with the slots from one to before another. */
sealed interface Action {
  int from();

  int to();

  default boolean overlaps(int otherFrom, int otherTo) {
    return from() < otherTo && otherFrom < to();
  }

  /**
   * @param limit 0 for none
   */
  record Read(Read.Kind kind, int from, int to, boolean reversed, int limit) implements Action {
    enum Kind {
      GET,
      SCAN,
      COUNT
    }

    static Read get(int slot) {
      return new Read(Read.Kind.GET, slot, slot + 1, false, 0);
    }

    /** The part that it has read: a scan that stops at its limit ends with its last row. */
    Read covered(Sight sight) {
      if (limit == 0 || sight.rows().size() < limit) {
        return this;
      }
      int last = sight.rows().get(limit - 1).slot();
      return new Read(kind, reversed ? last : from, reversed ? to : last + 1, reversed, limit);
    }

    @Override
    public String toString() {
      String how = (reversed ? " reversed" : "") + (limit > 0 ? " limit " + limit : "");
      return kind + " " + from + (kind == Read.Kind.GET ? "" : ".." + (to - 1)) + how;
    }
  }

  /**
   * @param value of a put, which no other put has
   * @param ttlMillis of a put or touch; 0 for none
   */
  record Change(Change.Kind kind, int from, int to, long value, int ttlMillis) implements Action {
    enum Kind {
      PUT,
      DELETE,
      DELETE_RANGE,
      /** Adds one. */
      INCREMENT,
      TOUCH
    }

    static Change of(Change.Kind kind, int slot, long value, int ttlMillis) {
      return new Change(kind, slot, slot + 1, value, ttlMillis);
    }

    static Change deleteRange(int from, int to) {
      return new Change(Change.Kind.DELETE_RANGE, from, to, 0, 0);
    }

    @Override
    public String toString() {
      String what =
          kind == Change.Kind.DELETE_RANGE ? ".." + (to - 1) : value > 0 ? "=" + value : "";
      return kind + " " + from + what + (ttlMillis > 0 ? " for " + ttlMillis + " ms" : "");
    }
  }
}
