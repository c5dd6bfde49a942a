-- The library "redis" of scripts.
local pipe = require("pipe")
local type, select, format = type, select, string.format

local redis = {
  LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
  REPL_NONE = 0, REPL_AOF = 1, REPL_SLAVE = 2, REPL_REPLICA = 2, REPL_ALL = 3,
  REDIS_VERSION = REDIS_VERSION, REDIS_VERSION_NUM = 0,
}
for part in REDIS_VERSION:gmatch("%d+") do
  redis.REDIS_VERSION_NUM = redis.REDIS_VERSION_NUM * 256 + part
end

function redis.pcall(...)
  local words, count = { ... }, select("#", ...)
  if count == 0 then
    return { err = "ERR Please specify at least one argument for this redis lib call" }
  end
  for i = 1, count do
    if type(words[i]) == "number" then
      words[i] = format("%.17g", words[i])
    elseif type(words[i]) ~= "string" then
      return { err = "ERR Lua redis lib command arguments must be strings or integers" }
    end
  end
  pipe.send("C", words)
  return pipe.receive()
end

function redis.call(...)
  local reply = redis.pcall(...)
  if type(reply) == "table" and reply.err then
    error(reply)
  end
  return reply
end

function redis.sha1hex(...)
  if select("#", ...) ~= 1 then
    error({ err = "ERR wrong number of arguments" })
  end
  local text = ...
  pipe.send("H", (type(text) == "string" or type(text) == "number") and tostring(text) or "")
  return pipe.receive()
end

function redis.status_reply(text)
  return type(text) == "string" and { ok = text } or { err = "ERR wrong number or type of arguments" }
end

function redis.error_reply(text)
  if type(text) ~= "string" then
    return { err = "ERR wrong number or type of arguments" }
  end
  text = text:gsub("^%-", "")
  return { err = text:find(" ", 1, true) and text or "ERR " .. text }
end

function redis.setresp(version)
  if tonumber(version) ~= 2 then
    error({ err = "ERR scripts get their replies in RESP2 only: remove redis.setresp" })
  end
end

-- The cluster replicates a script's writes, and always all of them.
function redis.replicate_commands()
  return true
end

function redis.set_repl() end

-- A script may run several times for one call, and must not fill the gateway's log.
function redis.log() end

return redis
