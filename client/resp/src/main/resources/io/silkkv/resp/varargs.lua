-- Guards against CVE-2014-5461. When Lua 5.1 calls a vararg function, it reserves no stack for the
-- named parameters that got no argument. The spare slots at the end of the stack hold three of them.
-- Lua has no API for a function's parameters, so this reads the compiler's output:
--
--   chunk    := header{12} function       header: byte 9 is the width of size; all is little-endian
--   function := string int int upvalues:u8 parameters:u8 vararg:u8 stack:u8 list(int) list(constant)
--               list(function) list(int) list(string int int) list(string)
--   constant := 0 | 1 u8 | 3 double | 4 string
--   string   := size byte{size}
--   list(x)  := count:int x{count}
local dump, byte = string.dump, string.byte

local MAX_PARAMETERS = 3
local HEADER, INT, STRING = 12, 4, 4
local CONSTANT_BYTES = { [0] = 0, [1] = 1, [3] = 8 }

-- Returns why a compiled script must not run, or nil.
return function(script)
  local chunk, at, problem = dump(script), HEADER + 1, nil

  local function skip(bytes)
    at = at + bytes
  end

  local function number(bytes)
    local value = 0
    for i = at + bytes - 1, at, -1 do
      value = value * 256 + byte(chunk, i)
    end
    skip(bytes)
    return value
  end

  local function list(element)
    for _ = 1, number(INT) do
      element()
    end
  end

  local function text()
    skip(number(byte(chunk, 9)))
  end

  local function constant()
    local kind = number(1)
    if kind == STRING then
      text()
    else
      skip(CONSTANT_BYTES[kind])
    end
  end

  local function variable()
    text()
    skip(2 * INT)
  end

  local function body()
    text()
    local line = number(INT)
    skip(INT)
    local _, parameters, vararg = byte(chunk, at, at + 2)
    skip(4)
    if vararg ~= 0 and parameters > MAX_PARAMETERS then
      problem = ("user_script:%d: a function with '...' may have at most %d named parameters"):format(line, MAX_PARAMETERS)
    end
    skip(INT * number(INT))
    list(constant)
    list(body)
    skip(INT * number(INT))
    list(variable)
    list(text)
  end

  body()
  return problem
end
