-- Read-only views of tables. Lua 5.1 has no such thing, so a view is an empty table with a metatable,
-- and the functions that ignore metatables are replaced by ones that know views.
local missing = require("missing")
local metatableOf, getmetatable, next, rawget, rawset, type = debug.getmetatable, getmetatable, next, rawget, rawset, type

local READ_ONLY = "Attempt to modify a readonly table"

local function refuseWrite()
  error(READ_ONLY, 2)
end

local readonly = { functions = {} }
local functions = readonly.functions

-- The metatable for views of some content. Only the globals are loaded on demand by a metatable of their
-- own, and have an index function.
function readonly.metatable(content, index)
  return { content = content, __index = index or content, __newindex = refuseWrite, __metatable = false }
end

-- Nil for what is no view.
local function contentOf(value)
  local meta = metatableOf(value)
  return meta and rawget(meta, "__newindex") == refuseWrite and meta.content or nil
end

local function checkedContentOf(value, caller)
  if type(value) ~= "table" then
    error("bad argument #1 to '" .. caller .. "' (table expected, got " .. type(value) .. ")", 3)
  end
  return contentOf(value)
end

function functions.next(t, key)
  local content = checkedContentOf(t, "next")
  if content and metatableOf(content) then
    missing.raise("a loop over _G")
  end
  return next(content or t, key)
end

function functions.pairs(t)
  return checkedContentOf(t, "pairs") and functions.next or next, t, nil
end

function functions.rawget(t, ...)
  local content = checkedContentOf(t, "rawget")
  if content then
    return content[...]
  end
  return rawget(t, ...)
end

function functions.rawset(t, ...)
  if checkedContentOf(t, "rawset") then
    error(READ_ONLY, 0)
  end
  return rawset(t, ...)
end

local insert = table.insert

function table.insert(t, ...)
  if checkedContentOf(t, "insert") then
    error(READ_ONLY, 0)
  end
  insert(t, ...)
end

function table.foreach(t, visit)
  for key, value in functions.pairs(t) do
    local result = visit(key, value)
    if result ~= nil then
      return result
    end
  end
end

-- In Redis, strings and _G have a metatable, and libraries have none.
function functions.getmetatable(...)
  local content = contentOf((...))
  if type((...)) == "string" or content and metatableOf(content) then
    missing.raise("the metatable of strings or of _G")
  elseif content then
    return nil
  end
  return getmetatable(...)
end

return readonly
