package io.silkkv.ops.load;

import java.io.IOException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Files that people try to load, and that hold no records as text. Known by their first bytes. */
enum ForeignFormat {
  /** Zstandard, xz, bzip2, LZ4, 7z, zip (also xlsx), xls and tar. */
  ARCHIVE(
      "\\(\265/\375|\3757zX|BZh.1AY|\4\"M\30|7z\274\257|PK\3\4|\320\317\021\340|.{256}\0ustar",
      "an archive, a spreadsheet, or packed with something else than gzip; unpack it, or save its"
          + " data as CSV"),
  REDIS(
      "(REDIS\\d{4}|VALKEY\\d{3})[\365-\377]|\\*\\d+\r\n\\$\\d+\r\n",
      "a snapshot (RDB) or log (AOF) of Redis; start Redis on it, and move the keys through the"
          + " gateway of 'silkkv resp', as docs/develop/redis.md#move-data-from-redis shows"),
  ETCD(
      "\0{8}\4\0{7}\355\332\14\355",
      "a snapshot of etcd; load the output of: etcdctl get --prefix \"\" -w json"),
  DATABASE(
      "SQLite format 3\0|PAR1\25|PGDMP\1|Obj\1|(--\r?\n)?-- (MySQL|MariaDB|PostgreSQL database) dump",
      "a file or dump of another database; export two columns from it as CSV"),
  DOCUMENT(
      "%PDF-\\d|<\\?xml |<!(?i:doctype) ", "PDF, XML or HTML; convert its data to CSV or JSON");

  /** Matches the beginning of each. */
  static final String ANY =
      Stream.of(values()).map(format -> format.start.pattern()).collect(Collectors.joining("|"));

  private final Pattern start;
  private final String what;

  ForeignFormat(String start, String what) {
    this.start = Pattern.compile("(?s)" + start);
    this.what = what;
  }

  /**
   * @param head one character per byte
   * @throws IOException that names the format and the way to load its data
   */
  static void refuse(String head) throws IOException {
    for (ForeignFormat format : values()) {
      if (format.start.matcher(head).lookingAt()) {
        throw new IOException("it is " + format.what);
      }
    }
  }
}
