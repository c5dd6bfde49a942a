-- Runs the gateway's scripts one after another, until standard input ends.
os.setlocale("C")
local checkVarargs = require("varargs") -- Before the sandbox replaces string.dump.
local pipe, memory, newGlobals = require("pipe"), require("memory"), require("sandbox")

local CHUNK = "@user_script"
local CACHE_BYTES, ENTRY_BYTES = 512 * 1024, 256
local NO_GLOBALS = {}
local compiled, cachedBytes = {}, 0

local function compile(source)
  if compiled[source] then
    return compiled[source]
  end
  -- After a space, bytecode is a syntax error. A first line of "#!lua" is the gateway's to read.
  local script, problem = memory.checked(loadstring(" " .. source:gsub("^#!", "--"), CHUNK))
  problem = problem or source:find("...", 1, true) and checkVarargs(script)
  if problem then
    return nil, problem
  end
  compiled[source], cachedBytes = script, cachedBytes + #source + ENTRY_BYTES
  if cachedBytes > CACHE_BYTES then
    compiled, cachedBytes = {}, 0
  end
  return script
end

-- Nil if a tail call, such as "return redis.call(...)", has replaced the script's frame.
local function currentLine()
  for level = 3, 20 do
    local frame = debug.getinfo(level, "Sl")
    if frame and frame.source == CHUNK then
      return frame.currentline
    end
  end
end

local function describe(failure)
  if type(failure) ~= "table" then
    return { text = "ERR " .. tostring(failure), line = currentLine() }
  end
  local text = rawget(failure, "err")
  return { text = type(text) == "string" and text or "ERR unknown error", line = currentLine() }
end

local function serve(source, sha, seed, keys, arguments)
  local script, problem = compile(source)
  if not script then
    return "S", { err = "ERR Error compiling script (new function): " .. problem }
  elseif not sha then
    return "R", true
  end
  math.randomseed(seed)
  local ok, result = memory.checked(xpcall(setfenv(script, newGlobals(keys, arguments)), describe))
  setfenv(script, NO_GLOBALS)
  if ok then
    return "R", result
  end
  -- After a stack overflow, the handler itself may have failed.
  local failure = type(result) == "table" and result or describe(result)
  local line = failure.line or source:find("\n", 1, true) and "?" or 1
  return "R", { err = failure.text:match("^%Z*") .. " script: " .. sha .. ", on " .. CHUNK .. ":" .. line .. "." }
end

assert(memory.checked(pcall(function()
  pipe.send("R", true)
  while true do
    memory.reset()
    pipe.sendResult(serve(unpack(pipe.receive())))
  end
end)))
