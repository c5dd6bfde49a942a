-- The library "cjson" of scripts, with the default settings of Redis.
local missing, pairs = require("missing"), require("readonly").functions.pairs
local char, find, format, match, sub = string.char, string.find, string.format, string.match, string.sub
local floor, concat = math.floor, table.concat

local MAX_DEPTH = 1000
local null = newproxy(true)
getmetatable(null).__tostring = function() return "userdata: (nil)" end
getmetatable(null).__metatable = false

local UNESCAPED = { ['"'] = '"', ["\\"] = "\\", ["/"] = "/", b = "\b", f = "\f", n = "\n", r = "\r", t = "\t" }
local ESCAPED = { ["\127"] = "\\u007f" }
for code = 0, 31 do
  ESCAPED[char(code)] = format("\\u%04x", code)
end
for letter, character in pairs(UNESCAPED) do
  ESCAPED[character] = "\\" .. letter
end

local function refuse(value, reason)
  error("Cannot serialise " .. type(value) .. ": " .. reason, 0)
end

-- Zero for a table that becomes an object.
local function arrayLength(value)
  local last, count = 0, 0
  for key in pairs(value) do
    if type(key) ~= "number" or key < 1 or key % 1 ~= 0 then
      return 0
    end
    last, count = math.max(last, key), count + 1
  end
  if last > 10 and last > 2 * count then
    refuse(value, "excessively sparse array")
  end
  return last
end

local function encode(value, depth)
  local kind = type(value)
  if kind == "string" then
    return '"' .. value:gsub('[%c"\\/]', ESCAPED) .. '"'
  elseif kind == "number" then
    return value - value == 0 and format("%.14g", value) or refuse(value, "must not be NaN or Inf")
  elseif kind == "boolean" then
    return tostring(value)
  elseif value == nil or value == null then
    return "null"
  elseif kind ~= "table" then
    refuse(value, "type not supported")
  elseif depth > MAX_DEPTH then
    error("Cannot serialise, excessive nesting (" .. depth .. ")", 0)
  end
  local parts = {}
  for i = 1, arrayLength(value) do
    parts[i] = encode(rawget(value, i), depth + 1)
  end
  if #parts > 0 then
    return "[" .. concat(parts, ",") .. "]"
  end
  for key, element in pairs(value) do
    if type(key) ~= "string" and type(key) ~= "number" then
      refuse(key, "table key must be a number or string")
    end
    local name = type(key) == "number" and encode(key) or key
    parts[#parts + 1] = encode(name) .. ":" .. encode(element, depth + 1)
  end
  return "{" .. concat(parts, ",") .. "}"
end

local function expected(what, at)
  error(format("Expected %s but found invalid token at character %d", what, at), 0)
end

local function utf8(code)
  if code < 0x80 then
    return char(code)
  end
  local tail, room = "", 0x40
  repeat
    tail, code, room = char(0x80 + code % 0x40) .. tail, floor(code / 0x40), room / 2
  until code < room
  return char(0x100 - 2 * room + code) .. tail
end

-- Each of the following functions returns what it has read, and the position after that.

local function token(text, at)
  return match(text, "^[ \t\r\n]*(.?)()", at)
end

local function decodeEscape(text, at)
  local plain = UNESCAPED[sub(text, at + 1, at + 1)]
  if plain then
    return plain, at + 2
  end
  local high, low = match(text, "^\\u([dD][89abAB]%x%x)\\u([dD][c-fC-F]%x%x)", at)
  if high then
    return utf8(0x10000 + tonumber(high, 16) % 0x400 * 0x400 + tonumber(low, 16) % 0x400), at + 12
  end
  local code = tonumber(match(text, "^\\u(%x%x%x%x)", at) or "", 16)
  if not code or code >= 0xD800 and code <= 0xDFFF then
    expected("an escape code", at)
  end
  return utf8(code), at + 6
end

local function decodeString(text, at)
  local parts = {}
  while true do
    local stop = find(text, '["\\%z]', at) or #text + 1
    local mark = sub(text, stop, stop)
    parts[#parts + 1] = sub(text, at, stop - 1)
    if mark == '"' then
      return concat(parts), stop + 1
    elseif mark ~= "\\" then
      expected("string end", stop)
    end
    parts[#parts + 1], at = decodeEscape(text, stop)
  end
end

local function decodeKey(text, at)
  local key, after = decodeString(text, match(text, '^[ \t\r\n]*"()', at) or expected("object key string", at))
  return key, match(text, "^[ \t\r\n]*:()", after) or expected("colon", after)
end

local decode

local function decodeTable(text, at, closer, depth)
  if depth > MAX_DEPTH then
    error(format("Found too many nested data structures (%d) at character %d", depth, at - 1), 0)
  end
  local result, mark, after = {}, token(text, at)
  if mark == closer then
    return result, after
  end
  repeat
    local key = #result + 1
    if closer == "}" then
      key, at = decodeKey(text, at)
    end
    result[key], at = decode(text, at, depth + 1)
    mark, at = token(text, at)
  until mark ~= ","
  return result, mark == closer and at or expected("comma or " .. closer, at - #mark)
end

local LITERALS = { ["true"] = true, ["false"] = false, null = null }

function decode(text, at, depth)
  local mark, after = token(text, at)
  if mark == '"' then
    return decodeString(text, after)
  elseif mark == "[" or mark == "{" then
    return decodeTable(text, after, mark == "[" and "]" or "}", depth)
  end
  at = after - #mark
  local word = match(text, "^[%w.+-]*", at)
  -- Like Redis, it takes all that C reads as a number, such as 0x1F, +1 and inf, but for a leading point.
  local value = mark ~= "." and tonumber(word) or LITERALS[word]
  if value == nil then
    expected("value", at)
  end
  return value, at + #word
end

local cjson = { null = null, _NAME = "cjson", _VERSION = "2.1.0" }
missing.add(cjson, "cjson", [[new decode_invalid_numbers decode_max_depth encode_invalid_numbers
  encode_keep_buffer encode_max_depth encode_number_precision encode_sparse_array]])

local function onlyArgument(name, ...)
  if select("#", ...) ~= 1 then
    error("bad argument #1 to '" .. name .. "' (expected 1 argument)", 3)
  end
  return (...)
end

function cjson.encode(...)
  return encode(onlyArgument("encode", ...), 1)
end

function cjson.decode(...)
  local text = onlyArgument("decode", ...)
  if type(text) ~= "string" and type(text) ~= "number" then
    error("bad argument #1 to 'decode' (string expected, got " .. type(text) .. ")", 2)
  end
  local value, at = decode(tostring(text), 1, 1)
  if token(text, at) ~= "" then
    expected("the end", at)
  end
  return value
end

return cjson
