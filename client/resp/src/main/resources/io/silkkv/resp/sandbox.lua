-- Makes the globals of one run. Scripts share functions, but no table: whatever a script changes,
-- even with rawset, ends with its run.
local memory = require("memory")

-- Every string leads to this library through its methods, so the library itself is changed.
getmetatable("").__metatable = false
string.dump = nil
local rep = string.rep
function string.rep(text, count)
  if text == "" then
    return text
  end
  memory.reserve(string.len(text) * count)
  return rep(text, count)
end

local shared = {}
for name in ([[_VERSION assert error gcinfo getmetatable ipairs next pairs rawequal rawget rawset select
    setmetatable tonumber tostring type]]):gmatch("%S+") do
  shared[name] = _G[name]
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
  if not ok and type(failure) == "table" and type(failure.err) == "string" then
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

-- The memory limit depends on the collector's settings.
function shared.collectgarbage(option)
  return collectgarbage(option == "count" and option or "collect")
end

local function refuseWrite()
  error("Attempt to modify a readonly table", 2)
end

local function readOnly(content)
  return { __index = content, __newindex = refuseWrite, __metatable = false }
end

local libraries = {}
for name in ("bit cjson coroutine math redis string table"):gmatch("%S+") do
  libraries[name] = readOnly(require(name))
end

local onFirstUse = {
  __index = function(globals, name)
    local value = shared[name]
      or libraries[name] and setmetatable({}, libraries[name])
      or error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
    globals[name] = value
    return value
  end,
}

return function(keys, arguments)
  local view = {}
  return setmetatable(view, readOnly(setmetatable({ KEYS = keys, ARGV = arguments, _G = view }, onFirstUse)))
end
