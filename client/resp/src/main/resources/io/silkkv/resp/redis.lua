-- The library "redis" of scripts.
local missing, pipe = require("missing"), require("pipe")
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

local function onlyString(...)
  return select("#", ...) == 1 and type((...)) == "string" and (...)
end

function redis.status_reply(...)
  local text = onlyString(...)
  return text and { ok = text } or { err = "ERR wrong number or type of arguments" }
end

function redis.error_reply(...)
  local text = onlyString(...)
  if not text then
    return { err = "ERR wrong number or type of arguments" }
  end
  text = text:match("^%-?(%Z*)")
  local code, message = text:match("^([^ ]*) (.*)")
  return { err = (code or "ERR") .. " " .. (message or text):gsub("^[\r\n]+", ""):gsub("[\r\n]+$", "") }
end

function redis.setresp(version)
  if tonumber(version) == 3 then
    missing.raise("redis.setresp(3)")
  elseif tonumber(version) ~= 2 then
    error({ err = "ERR RESP version must be 2 or 3." })
  end
end

missing.add(redis, "redis", "acl_check_cmd")

-- The cluster replicates a script's writes, and always all of them.
function redis.replicate_commands()
  return true
end

local function isBetween(value, least, most)
  local number = tonumber(value)
  return number and number > least - 1 and number < most + 1
end

function redis.set_repl(flags)
  if not isBetween(flags, redis.REPL_NONE, redis.REPL_ALL) then
    error({ err = "ERR Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE." })
  end
end

-- A script may run several times for one call, and must not fill the gateway's log.
function redis.log(level, ...)
  if select("#", ...) == 0 then
    error({ err = "ERR redis.log() requires two arguments or more." })
  elseif not tonumber(level) then
    error({ err = "ERR First argument must be a number (log level)." })
  elseif not isBetween(level, redis.LOG_DEBUG, redis.LOG_WARNING) then
    error({ err = "ERR Invalid debug level." })
  end
end

-- What Redis does outside its debugger.
function redis.breakpoint()
  return false
end

function redis.debug() end

return redis
