package io.silkkv.ops.resp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Scripts for {@link RandomCommands}: around another command, or of Lua alone. */
final class RandomScripts {
  private static final List<String> CALLERS =
      """
      return redis.call(unpack(ARGV))
      return redis.pcall(unpack(ARGV))
      return {pcall(redis.call, unpack(ARGV))}
      local reply = redis.call(unpack(ARGV)) return {type(reply), cjson.encode(reply)}
      redis.call(unpack(ARGV)) error('the write stays')
      if redis.call('exists', KEYS[1]) == 1 then return redis.call(unpack(ARGV)) end
      if redis.call('incr', KEYS[1]) % 2 == 0 then return redis.call(unpack(ARGV)) end
      """
          .lines()
          .toList();

  /** The variables a and b are numbers, and s is any bytes. */
  private static final List<String> PURE =
      """
      return {a, b, a / 7, tostring(a / 7), s, true, false, {{}}, nil, 1}
      return {redis.call('echo', a / 3), redis.call('echo', a * b), redis.call('ping')}
      return {string.format('%d %.3f %q', a, b / 3, s), s:upper(), s:rep(b), #redis.call('time')}
      return {bit.band(a, b), bit.bor(a, b, 64), bit.bxor(a, b), bit.bnot(a), bit.tobit(a / 2)}
      return {bit.lshift(a, b), bit.rshift(a, b), bit.arshift(a, b), bit.rol(a, b), bit.ror(a, b)}
      return {bit.bswap(a), bit.tohex(a), bit.tohex(a, b), bit.tobit(a * 16777619)}
      return cjson.encode{a, a / 7, s, {}, {[s] = cjson.null}, {[b % 9] = false}}
      return cjson.decode(cjson.encode{a, s, {true, false, {}}, cjson.null, {ok = 'fine'}})
      return cjson.decode(' { "k" : [ 1e3 , "\\\\ud83d\\\\ude00" ] } ').k
      return cjson.decode(string.format('"\\\\u%04x"', a % 3000))
      return (pcall(cjson.decode, ('[1,{"a":[true,"x"]},null] ]'):sub(1, b)))
      return {(pcall(cjson.encode, {[b] = 1})), (pcall(cjson.encode, 1 / 0))}
      return {redis.sha1hex(s), redis.sha1hex(a), redis.replicate_commands()}
      return {{double = a / 4}, {map = {[s] = b}}, {set = {[s] = true}}, {ok = s}, {err = 'NO'}}
      return {redis.error_reply('one'), redis.error_reply('-TWO words'), redis.status_reply('A b')}
      return {redis.pcall(), redis.pcall('get'), redis.pcall('echo', {}), redis.pcall('multi')}
      return {{big_number = s}, {verbatim_string = {format = s, string = s}}, {big_number = a}}
      math.randomseed(a) return {math.random(1e6), math.random(b, 99), tostring(math.random())}
      local n = 0 for _, t in ipairs{math, redis, cjson, string} do for _ in pairs(t) do n = n + 1 end end return n
      return {type(rawget(math, 'floor')), type(rawget(_G, s)), (pcall(rawset, _G, s, 1))}
      return {(pcall(cjson.decode, ('-+.5e1'):sub(b % 6))), (pcall(cjson.decode, '"' .. s .. '"'))}
      return {redis.error_reply(s).err, (pcall(redis.log, b, s)), (pcall(redis.set_repl, b))}
      local f = coroutine.wrap(function(x) return coroutine.yield(x) + 1 end) return {f(a), f(b)}
      return missing
      return s + {}
      return (
      created = 1
      error{err = 'MINE ' .. a}
      """
          .lines()
          .toList();

  private RandomScripts() {}

  static List<String> around(List<String> command, List<String> keys, RandomGenerator random) {
    List<String> words = new ArrayList<>();
    words.add(random.nextInt(8) == 0 ? "eval_ro" : "eval");
    words.add(CALLERS.get(random.nextInt(CALLERS.size())));
    words.add(Integer.toString(keys.size()));
    words.addAll(keys);
    words.addAll(command);
    return words;
  }

  static List<String> pure(RandomGenerator random) {
    byte[] text = new byte[random.nextInt(12)];
    random.nextBytes(text);
    return List.of(
        "eval",
        "local a, b, s = tonumber(ARGV[1]), tonumber(ARGV[2]), ARGV[3] "
            + PURE.get(random.nextInt(PURE.size())),
        random.nextInt(20) == 0 ? List.of("-1", "4", "x").get(random.nextInt(3)) : "0",
        Long.toString(random.nextLong() >> random.nextInt(20, 64)),
        Integer.toString(random.nextInt(-40, 40)),
        new String(text, StandardCharsets.ISO_8859_1));
  }
}
