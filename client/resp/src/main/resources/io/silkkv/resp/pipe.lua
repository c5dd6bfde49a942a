-- Converts between Lua values and the messages on standard input and output, by Redis' rules.
-- LuaPipe.java is the other end, and has the grammar.
local missing = require("missing")
local input, output = io.stdin, io.stdout
local byte, sub, gsub, format, concat = string.byte, string.sub, string.gsub, string.format, table.concat
local type, rawget, tonumber = type, rawget, tonumber

local BULK, ARRAY, INTEGER, STATUS = byte("$*:+", 1, 4)
local MAX_DEPTH = 100

local function receive()
  local line = input:read("*l") or os.exit(0)
  local kind, text = byte(line), sub(line, 2, -2)
  if kind == BULK then
    return text ~= "-1" and sub(input:read(text + 2), 1, -3)
  elseif kind == ARRAY then
    local elements = {}
    for i = 1, tonumber(text) do
      elements[i] = receive()
    end
    return text ~= "-1" and elements
  elseif kind == INTEGER then
    return tonumber(text)
  end
  return kind == STATUS and { ok = text } or { err = text }
end

local function addText(parts, kind, text)
  parts[#parts + 1] = format("%s%d\n", kind, #text)
  parts[#parts + 1] = text
end

local function oneLine(text)
  return (gsub(text:match("^%Z*"), "[\r\n]", " "))
end

local function field(value, name, wanted)
  local found = rawget(value, name)
  return type(found) == wanted and found
end

-- The format has exactly three bytes.
local function verbatim(value)
  local described = field(value, "verbatim_string", "table")
  local kind = described and field(described, "format", "string")
  local text = kind and field(described, "string", "string")
  return text and sub(kind:match("^%Z*") .. "   ", 1, 3) .. ":" .. text
end

local add

local function addAggregate(parts, value, depth)
  local map, set = field(value, "map", "table"), field(value, "set", "table")
  local header, count = #parts + 1, 0
  parts[header] = ""
  if map or set then
    for key, element in next, map or set do
      add(parts, key, depth)
      if map then
        add(parts, element, depth)
      end
      count = count + (map and 2 or 1)
    end
  else
    for i, element in ipairs(value) do
      add(parts, element, depth)
      count = i
    end
  end
  parts[header] = format("%s%d\n", map and "%" or set and "~" or "*", count)
end

-- Uses no metamethods, so that no code of the script runs.
function add(parts, value, depth)
  local kind = type(value)
  if kind == "string" then
    addText(parts, "$", value)
  elseif kind == "number" then
    addText(parts, ":", format("%d", value))
  elseif value == true then
    addText(parts, ":", "1")
  elseif kind ~= "table" then
    addText(parts, "_", "")
  elseif depth == MAX_DEPTH then
    missing.note("returned tables that are nested over " .. MAX_DEPTH .. " deep")
  elseif field(value, "err", "string") then
    addText(parts, "-", oneLine(value.err))
  elseif field(value, "ok", "string") then
    addText(parts, "+", oneLine(value.ok))
  elseif field(value, "double", "number") then
    addText(parts, ",", format("%.17g", value.double))
  elseif field(value, "big_number", "string") then
    addText(parts, "(", (gsub(value.big_number, "[\r\n]", " ")))
  elseif verbatim(value) then
    addText(parts, "=", verbatim(value))
  else
    addAggregate(parts, value, depth + 1)
  end
end

local pipe, exchanging = {}, false

local function encode(tag, value)
  local parts = { tag }
  add(parts, value, 0)
  return parts
end

local function write(parts)
  -- A script can catch a stack overflow before an answer is read. All later ones would be off by one.
  if exchanging then
    os.exit(1)
  end
  exchanging = true
  output:write(concat(parts))
  output:flush()
end

function pipe.send(tag, value)
  write(encode(tag, value))
end

-- Ends a script. The conversion of its result may be the first to miss something.
function pipe.sendResult(tag, value)
  local parts = encode(tag, value)
  local offence = missing.take()
  write(offence and encode("A", offence) or parts)
end

function pipe.receive()
  local answer = receive()
  exchanging = false
  return answer
end

return pipe
