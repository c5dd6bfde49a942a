-- Replaces math.random by the generator of Redis, POSIX's rand48, so that a seed gives the same numbers.
local floor, select, tonumber = math.floor, select, tonumber

-- The state of 48 bits is kept in halves, whose products a double holds exactly.
local HALF = 2 ^ 24
local FACTOR_HIGH, FACTOR_LOW, ADDEND, SEED_FILL = 0x5DE, 0xECE66D, 0xB, 0x330E
local WORD, SIGN = 2 ^ 32, 2 ^ 31
local high, low = 0, 0

local function fraction()
  local product = low * FACTOR_LOW + ADDEND
  high = (high * FACTOR_LOW + low * FACTOR_HIGH + floor(product / HALF)) % HALF
  low = product % HALF
  local top31Bits = high * 2 ^ 7 + floor(low / 2 ^ 17)
  return top31Bits % (SIGN - 1) / (SIGN - 1)
end

-- As C casts it to an int.
local function int(number)
  return math.abs(number) < 2 ^ 63 and (math.modf(number) % WORD + SIGN) % WORD - SIGN or 0
end

local function argument(name, position, value)
  return int(tonumber(value)
    or error(("bad argument #%d to '%s' (number expected, got %s)"):format(position, name, type(value)), 3))
end

function math.randomseed(seed)
  local state = argument("randomseed", 1, seed) % WORD * 2 ^ 16 + SEED_FILL
  high, low = floor(state / HALF), state % HALF
end

function math.random(...)
  local drawn, count = fraction(), select("#", ...)
  if count == 0 then
    return drawn
  elseif count > 2 then
    error("wrong number of arguments", 2)
  end
  local least = count == 2 and argument("random", 1, (...)) or 1
  local most = argument("random", count, (select(count, ...)))
  if least > most then
    error("bad argument #" .. count .. " to 'random' (interval is empty)", 2)
  end
  return floor(drawn * (most - least + 1)) + least
end
