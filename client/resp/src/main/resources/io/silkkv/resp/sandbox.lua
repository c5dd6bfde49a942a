-- Makes the globals of one run. Scripts share functions, but no table: whatever a script changes
-- ends with its run.
local memory, missing, readonly = require("memory"), require("missing"), require("readonly")
require("random")

-- Every string leads to this library through its methods, so the library itself is changed.
getmetatable("").__metatable = false
missing.add(string, "string", "dump")
local rep = string.rep
function string.rep(text, count)
  if text == "" then
    return rep(text, math.min(count, 1))
  end
  memory.reserve(string.len(text) * count)
  return rep(text, count)
end

local shared = {}
for name in ("_VERSION assert error gcinfo ipairs rawequal select setmetatable tonumber tostring type"):gmatch("%S+") do
  shared[name] = _G[name]
end
for name, replacement in pairs(readonly.functions) do
  shared[name] = replacement
end

-- Lua's own check of the range overflows.
function shared.unpack(list, first, last)
  for _, index in next, { first, last } do
    if not (math.abs(index) < 2 ^ 29) then
      error("too many results to unpack", 2)
    end
  end
  return unpack(list, first, last)
end

-- As in Redis, pcall gives the error of a command as a string.
local function withErrorText(ok, ...)
  local failure = ...
  if not ok and type(failure) == "table" and (type(failure.err) == "string" or type(failure.err) == "number") then
    return false, failure.err
  end
  return ok, ...
end

function shared.pcall(...)
  return withErrorText(memory.checked(pcall(...)))
end

function shared.xpcall(...)
  return memory.checked(xpcall(...))
end

local function orRaise(ok, ...)
  if not ok then
    error(..., 0)
  end
  return ...
end

coroutine.resume = memory.resume
function coroutine.wrap(body)
  local thread = coroutine.create(body)
  return function(...)
    return orRaise(memory.resume(thread, ...))
  end
end

-- The memory limit depends on the collector's settings, so they stay. These are Lua's answers by default.
local COLLECTOR_ANSWERS = { collect = 0, step = true, stop = 0, restart = 0, setpause = 200, setstepmul = 200 }

function shared.collectgarbage(option)
  if option == "count" then
    return collectgarbage(option)
  end
  collectgarbage()
  return COLLECTOR_ANSWERS[option or "collect"] or error("bad argument #1 to 'collectgarbage' (invalid option)", 2)
end

local libraries = {}
for name in ("bit cjson coroutine math redis string table"):gmatch("%S+") do
  libraries[name] = readonly.metatable(require(name))
end

local ONLY_IN_REDIS = { cmsgpack = true, struct = true, load = true, loadstring = true }

local onFirstUse = {
  __index = function(globals, name)
    if ONLY_IN_REDIS[name] then
      missing.raise(name)
    end
    local value = shared[name] or libraries[name] and setmetatable({}, libraries[name])
    if value then
      globals[name] = value
    end
    return value
  end,
}

return function(keys, arguments)
  local view = {}
  local globals = setmetatable({ KEYS = keys, ARGV = arguments, _G = view }, onFirstUse)
  return setmetatable(view, readonly.metatable(globals, function(_, name)
    return globals[name] or error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
  end))
end
