-- The library "bit" of scripts: operations on 32 bits, with signed results.
local floor = math.floor
local WORD, SIGN = 2 ^ 32, 2 ^ 31

-- A double of this size has no fraction, so adding it rounds to the nearest integer. Redis takes the
-- low bits of the sum's mantissa, also from 2^51 on, where they are no longer those of the number.
local ROUNDING = 2 ^ 52 + 2 ^ 51

local function unsigned(value)
  local number = tonumber(value) or error("bad argument to a bit operation (number expected, got " .. type(value) .. ")", 0)
  number = math.frexp(math.abs(number + ROUNDING)) * 2 ^ 53 % WORD
  return number == number and number or 0
end

local function signed(word)
  return word < SIGN and word or word - WORD
end

local function common(a, b)
  local result, place = 0, 1
  while a > 0 and b > 0 do
    local lowA, lowB = a % 2, b % 2
    result = result + lowA * lowB * place
    a, b, place = (a - lowA) / 2, (b - lowB) / 2, place * 2
  end
  return result
end

local function folding(combine)
  return function(first, ...)
    local result, others = unsigned(first), { ... }
    for i = 1, select("#", ...) do
      result = combine(result, unsigned(others[i]))
    end
    return signed(result)
  end
end

local function shifting(shift)
  return function(value, places)
    return signed(shift(unsigned(value), 2 ^ (unsigned(places) % 32)) % WORD)
  end
end

local function rotate(word, factor)
  return word * factor % WORD + floor(word * factor / WORD)
end

local bit = {
  tobit = function(value) return signed(unsigned(value)) end,
  bnot = function(value) return -1 - signed(unsigned(value)) end,
  band = folding(common),
  bor = folding(function(a, b) return a + b - common(a, b) end),
  bxor = folding(function(a, b) return a + b - 2 * common(a, b) end),
  lshift = shifting(function(word, factor) return word * factor end),
  rshift = shifting(function(word, factor) return floor(word / factor) end),
  arshift = shifting(function(word, factor) return floor(signed(word) / factor) end),
  rol = shifting(rotate),
  ror = shifting(function(word, factor) return rotate(word, WORD / factor) end),
}

function bit.bswap(value)
  local word, result = unsigned(value), 0
  for _ = 1, 4 do
    word, result = floor(word / 256), result * 256 + word % 256
  end
  return signed(result)
end

function bit.tohex(value, ...)
  local digits = select("#", ...) == 0 and 8 or bit.tobit(...)
  return string.format(digits < 0 and "%08X" or "%08x", unsigned(value)):sub(9 - math.min(math.abs(digits), 8))
end

return bit
