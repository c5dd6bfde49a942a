-- Ends the process when Lua holds too much memory. A script cannot catch that, unlike an error.
local LIMIT, EXIT_CODE = MEMORY_BYTES, OUT_OF_MEMORY
local INSTRUCTIONS_PER_CHECK = 100000

local function used()
  return collectgarbage("count") * 1024
end

-- The collector runs whole cycles, so a finalizer sees only live data.
collectgarbage("setstepmul", 0)
local sentinel, armed = newproxy(true), setmetatable({}, { __mode = "v" })
getmetatable(sentinel).__gc = function()
  if used() > LIMIT then
    os.exit(EXIT_CODE)
  end
  collectgarbage("setpause", math.max(110, math.min(200, 100 * LIMIT / used())))
  armed[1] = newproxy(sentinel)
end

local memory = {}

function memory.reserve(bytes)
  if used() + bytes > LIMIT then
    collectgarbage()
    if used() + bytes > LIMIT then
      os.exit(EXIT_CODE)
    end
  end
end

-- Between scripts. The last one may have left much garbage, or no stack for the finalizer to run on.
function memory.reset()
  armed[1] = armed[1] or newproxy(sentinel)
  if used() > LIMIT / 4 then
    collectgarbage()
  end
end

-- Passes on the results of a protected call, unless the operating system refused it memory.
function memory.checked(ok, ...)
  if not ok and ... == "not enough memory" then
    os.exit(EXIT_CODE)
  end
  return ok, ...
end

-- A table that grows starts no collection.
local function check()
  memory.reserve(0)
end
debug.sethook(check, "", INSTRUCTIONS_PER_CHECK)

local resume = coroutine.resume

local function unhooked(thread, ...)
  debug.sethook(thread)
  return memory.checked(...)
end

-- Each coroutine needs its own hook, which Lua keeps until it is removed.
function memory.resume(thread, ...)
  if coroutine.status(thread) ~= "suspended" then
    return resume(thread)
  end
  check()
  debug.sethook(thread, check, "", INSTRUCTIONS_PER_CHECK)
  return unhooked(thread, resume(thread, ...))
end

return memory
