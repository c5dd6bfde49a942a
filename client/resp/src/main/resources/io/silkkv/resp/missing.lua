-- Notes that a script needs something which Redis has and the gateway lacks. Redis would finish such
-- a script, so none of its writes may be kept, even if it catches the error.
local missing, first = {}, nil

-- The offence completes "the script ...".
function missing.note(offence)
  first = first or offence
end

function missing.raise(what)
  missing.note("used " .. what .. ", which the gateway lacks")
  error({ err = "ERR the gateway lacks " .. what })
end

-- Gives a library the functions that only Redis has.
function missing.add(library, libraryName, names)
  for name in names:gmatch("%S+") do
    library[name] = function()
      missing.raise(libraryName .. "." .. name)
    end
  end
end

-- The first offence since the last call, or nil.
function missing.take()
  local offence = first
  first = nil
  return offence
end

return missing
