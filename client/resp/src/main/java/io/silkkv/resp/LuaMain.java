package io.silkkv.resp;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.lua51.Lua51;

/**
 * The main class of a {@link LuaProcess}. Java only loads the interpreter: the program is {@code
 * main.lua}, which reads and writes the standard streams itself.
 */
final class LuaMain {
  /** The most live data that Lua may hold. */
  static final int MEMORY_BYTES = 64 << 20;

  /** The exit code when it holds more. */
  static final int OUT_OF_MEMORY = 75;

  private static final List<String> MODULES =
      List.of(
          "bit",
          "cjson",
          "main",
          "memory",
          "missing",
          "pipe",
          "random",
          "readonly",
          "redis",
          "sandbox",
          "varargs");

  private LuaMain() {}

  public static void main(String[] args) throws IOException {
    // A script in an endless loop would not notice that a killed gateway has closed the pipe.
    var _ =
        ProcessHandle.current()
            .parent()
            .map(gateway -> gateway.onExit().thenRun(() -> Runtime.getRuntime().halt(0)));
    try (Lua lua = new Lua51()) {
      lua.openLibraries();
      lua.set("MEMORY_BYTES", MEMORY_BYTES);
      lua.set("OUT_OF_MEMORY", OUT_OF_MEMORY);
      lua.set("REDIS_VERSION", ServerCommands.REDIS_VERSION);
      lua.run("java = nil; return package.preload");
      for (String module : MODULES) {
        lua.load(source(module), "=" + module);
        lua.setField(-2, module);
      }
      lua.run("require('main')");
    }
  }

  private static ByteBuffer source(String module) throws IOException {
    try (InputStream in = LuaMain.class.getResourceAsStream(module + ".lua")) {
      byte[] text = Objects.requireNonNull(in, module).readAllBytes();
      return ByteBuffer.allocateDirect(text.length).put(text).flip();
    }
  }
}
