package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real Lua processes. Their time passes only when a test says so. */
class ScriptWorkerTest {
  private static final AtomicLong NANOS = new AtomicLong();
  @TempDir private static Path dir;
  private static ScriptWorker worker;

  @BeforeAll
  static void start() {
    worker = new ScriptWorker(true, dir, NANOS::get, new SplittableRandom(1));
  }

  @AfterAll
  static void stop() {
    worker.close();
    assertThat(dir).isEmptyDirectory();
  }

  private static LuaPipe.Message run(String source, boolean resp3, Runnable atEachCommand) {
    Function<Args, Reply> echo =
        args -> {
          atEachCommand.run();
          return Reply.bulks(args.words());
        };
    return worker.run(Script.of(source), List.of("key"), List.of("\0\377\r\n", ""), resp3, echo);
  }

  private static Reply run(String source, Runnable atEachCommand) {
    return run(source, false, atEachCommand).value();
  }

  private static void assertAborts(String source, String named) {
    LuaPipe.Message result = run(source, false, () -> {});
    assertThat(result.tag()).as(source).isEqualTo(LuaPipe.ABORTED);
    assertThat(result.value()).asString().contains(named);
  }

  private static Reply run(String source) {
    return run(source, () -> {});
  }

  @Test
  void bytesAndNumbersReachCommandsUnchanged() {
    assertThat(run("return redis.call(KEYS[1], ARGV[1], ARGV[2], 1700000000.25, 2^53)"))
        .isEqualTo(
            Reply.bulks(List.of("key", "\0\377\r\n", "", "1700000000.25", "9007199254740992")));
  }

  @Test
  void aScriptReachesNeitherJavaNorFilesNorALoader() {
    String names =
        "java io os debug package require module loadfile dofile getfenv setfenv newproxy print";
    for (String name : names.split(" ", -1)) {
      assertThat(run("return " + name)).asString().contains("nonexistent global variable '" + name);
    }
    assertThat(run("return getmetatable(redis) or getmetatable(cjson.null)")).isEqualTo(Reply.NIL);
    assertThat(run("\033LuaQ")).asString().contains("Error compiling script", "unexpected symbol");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          cmsgpack.pack(1)                    | cmsgpack
          rawget(_G, 'struct')                | struct
          loadstring('return 1')              | loadstring
          load(type)                          | load
          ('').dump(type)                     | string.dump
          cjson.encode_number_precision(3)    | cjson.encode_number_precision
          redis.acl_check_cmd('get', 'k')     | redis.acl_check_cmd
          redis.setresp(3)                    | redis.setresp(3)
          getmetatable('')                    | metatable
          getmetatable(_G)                    | metatable
          for name in pairs(_G) do end        | _G
          """)
  void whatOnlyRedisHasAbortsAScriptAlsoUnderPcall(String code, String named) {
    assertAborts("pcall(function() " + code + " end) return 1", named);
    assertThat(run("return 1")).isEqualTo(Reply.of(1));
  }

  @Test
  void bigNumbersAndVerbatimStringsAreConverted() {
    String both =
        "return {{big_number = '12\\n3'}, {verbatim_string = {format = 'md', string = 'text'}}}";
    Reply verbatim = new Reply.Bulk("text", "md :");
    assertThat(run(both, true, () -> {}).value())
        .isEqualTo(Reply.array(new Reply.Line('(', "12 3"), verbatim));
    assertThat(run(both)).isEqualTo(Reply.array(Reply.bulk("12 3"), verbatim));
  }

  /** The right values are those of Redis 7.0.15. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          math.randomseed(42) return math.random(1000000)                | 744526
          local n = 0 for _ in pairs(math) do n = n + 1 end return n     | 31
          local n = 0 for _ in next, redis do n = n + 1 end return n     | 23
          return rawget(math, 'floor')(2.5)                              | 2
          return bit.tobit(2^60 + 1024)                                  | 4
          return pcall(table.insert, math, 1) and 1 or 0                 | 0
          return pcall(cjson.encode, math) and 1 or 0                    | 0
          return cjson.decode('+.5') * 2                                 | 1
          return pcall(cjson.decode, '.5') and 1 or 0                    | 0
          return pcall(cjson.decode, '"a\\0"') and 1 or 0                | 0
          return pcall(cjson.encode, {[1 / 0] = 1}) and 1 or 0           | 0
          return pcall(cjson.encode, 1, 2) and 1 or 0                    | 0
          return pcall(rawset, _G, 'x', 1) and 1 or 0                    | 0
          """)
  void librariesAnswerAsInRedis(String source, long right) {
    assertThat(run(source)).isEqualTo(Reply.of(right));
  }

  @Test
  void aVarargFunctionMayHaveThreeNamedParameters() {
    String safe =
        """
        local text = 'function(a, b, c, d, ...)'
        local function fixed(a, b, c, d) return a == nil or b == true or c == 1.5 or text end
        local function three(a, b, c, ...) return select('#', ...) end
        """;
    assertThat(run(safe + "return three(1, 2, 3, 4, 5)")).isEqualTo(Reply.of(2));
    for (String unsafe :
        List.of(
            "return function() return function(a, b, c, d, --[[ ) ]] ...) end end",
            "function KEYS:method(a, b, c, ...) end")) {
      assertThat(run(safe + unsafe)).asString().contains("user_script:4:", "at most 3 named");
    }
  }

  @Test
  void aScriptLeavesNothingForTheNext() {
    String meddler =
        """
        local found = #_G > 0 or redis[1] or string[1] or cjson[1] or math[1] or KEYS[2]
        for _, t in ipairs{_G, redis, string, cjson, math, KEYS} do pcall(table.insert, t, 1) end
        pcall(rawset, (select(2, pairs(math))), 1, 1)
        return found
        """;
    assertThat(List.of(run(meddler), run(meddler))).containsOnly(Reply.NIL);
    assertThat(run("x = 1")).asString().contains("readonly table");
    assertThat(run("redis.call = nil")).asString().contains("readonly table");

    String seeder = "local drawn = math.random(1e9) math.randomseed(1) return drawn";
    assertThat(List.of(run(seeder), run(seeder), run(seeder))).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "while true do pcall(function() while true do end end) end",
        "string.find(('a'):rep(500), ('a*'):rep(20) .. 'b')"
      })
  void anEndlessScriptIsStopped(String endless) {
    Runnable timeIsUp =
        () -> {
          for (int millis = 0;
              millis <= LuaProcess.SCRIPT_MILLIS;
              millis += LuaProcess.TICK_MILLIS) {
            worker.tick();
          }
        };
    assertThatThrownBy(() -> run("redis.call('ping') " + endless, timeIsUp))
        .isInstanceOf(ScriptAborted.class)
        .hasMessageContaining("ran for over 2000 ms");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local s = ('x'):rep(1e8)",
        "local s = 'x' for i = 1, 29 do s = s .. s end",
        "local t = {} for i = 1, 3e7 do t[i] = i end",
        "coroutine.wrap(function() local t = {} for i = 1, 6e6 do t[i] = i end end)()",
        "local s = ('x'):rep(1e3):rep(3e4) s = s..s..s..s..s..s..s..s..s..s..s..s"
      })
  void aScriptCannotCatchTheMemoryLimit(String greedy) {
    assertThatThrownBy(() -> run("pcall(function() " + greedy + " end)"))
        .isInstanceOf(ScriptAborted.class)
        .hasMessageContaining("64 MiB");
  }

  @Test
  void garbageDoesNotCountAsMemory() {
    assertThat(run("local s = ('x'):rep(1e6) for i = 1, 400 do s = s .. 'x' end return #s"))
        .isEqualTo(Reply.of(1_000_400));
  }

  @Test
  void endlessNestingAndHugeRepliesAreErrors() {
    assertThat(run("local function f() return 1 + f() end f()"))
        .asString()
        .contains("stack overflow");
    assertAborts("local t = {} t[1] = t return t", "nested over 100 deep");
    assertThat(run("return {unpack({}, 0, 2^31 - 1)}")).asString().contains("too many results");
    assertThatThrownBy(
            () -> run("local s, t = ('x'):rep(1e6), {} for i = 1, 40 do t[i] = s end return t"))
        .isInstanceOf(ScriptAborted.class);
    assertThat(run("return 1")).isEqualTo(Reply.of(1));
  }

  @Test
  void theScriptsOfARoundShareATimeLimit() {
    Runnable aSecond = () -> NANOS.addAndGet(TimeUnit.SECONDS.toNanos(1));
    for (int i = 0; i <= ScriptWorker.ROUND_SECONDS; i++) {
      worker.checkRound();
      run("redis.call('ping')", aSecond);
    }
    assertThatThrownBy(worker::checkRound).isInstanceOf(ScriptAborted.class);
    worker.beginRound();
    worker.checkRound();
  }

  @Test
  void afterAFailedStartScriptsAreRefusedForAWhile(@TempDir Path other) throws IOException {
    Path missing = other.resolve("missing");
    Script script = Script.of("return 1");
    try (var unlucky = new ScriptWorker(true, missing, NANOS::get, new SplittableRandom(1))) {
      assertThatThrownBy(() -> unlucky.compile(script)).hasMessageContaining("unavailable");
      Files.createDirectory(missing);
      assertThatThrownBy(() -> unlucky.compile(script)).isInstanceOf(Refusal.class);
      NANOS.addAndGet(TimeUnit.SECONDS.toNanos(ScriptWorker.RETRY_SECONDS));
      assertThat(unlucky.compile(script).value().isError()).isFalse();
    }
  }
}
