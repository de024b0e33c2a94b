return 1, 1.5, -3, 1e14, 1e15, 123456789012345, 1/3, 1e100, 1e-7, 0.1, 2^53, 100000000000000
--
return 1/0, -1/0, 0/0, -(0/0)
--
return 7 % 3, -7 % 3, 7 % -3, -7 % -3, 5.5 % 2, 7 / 2, 2 ^ 10, 2 ^ 0.5, 2 ^ -1
--
return 1 + "2", "0x10" + 1, " 5 " * 2, "1e2" + 0, 10 .. 20, 1.5 .. ""
--
return 1 + "x"
--
return 1 < 2, 2 <= 2, "a" < "b", "a" < "B", "" < "a", "a\0b" < "a\0c", 3 > 4, 1 == "1", "10" == 10 .. ""
--
return 1 < "2"
--
return {} < {}
--
return nil < 1
--
return {} <= 1
--
return true > false
--
return "a" >= 1
--
local a, b, c = (function() return 1, 2, 3 end)() return a, b, c
--
local a, b = ((function() return 1, 2 end)()) return a, b
--
return (function(...) return select('#', ...), ... end)(nil, nil)
--
return (function(a, ...) return a, arg end)(1, 2, 3)
--
return (function(...) return arg == nil, ... end)(1, 2, 3)
--
return {1, 2, 3, nil, 5}
--
return {1, nil, 3}
--
return {nil, nil, 3}
--
return {n = 1, 10, 20, [3] = 30, x = 2, [1.5] = 3}
--
local t = {} for i = 1, 20 do t[i] = i end for i = 1, 20, 2 do t[i] = nil end return t
--
local t = {} for i = 20, 1, -1 do t[i] = i end return t
--
local t = {} for i = 1, 10 do t['k' .. i] = i end return t
--
local t = {} for i = 1, 40 do t['key:' .. i * 7] = i; t[i * 3] = i end for i = 1, 40, 3 do t['key:' .. i * 7] = nil end t.z = 1 return t
--
local t = {a = 1, b = 2, c = 3, d = 4, e = 5, f = 6, g = 7, h = 8, i = 9, j = 10} t.a = nil t.k = 11 return t
--
local t = {true, false, x = true} t[true] = 1 t[false] = 2 t[-1] = 3 t[0] = 4 t[2^40] = 5 t[1.25] = 6 return t
--
return {(function() return 1, 2, 3 end)()}, {(function() return 1, 2, 3 end)(), 10}
--
local t = {} t[nil] = 1
--
local t = {} t[0/0] = 1
--
return #"abc", #{1, 2, 3}, #""
--
return #5
--
return -"2", -"x"
--
return -{}
--
local x return x.y
--
local x = {} return x.y.z
--
local x = {} x.y.z = 1
--
return ("x").y.z
--
return foo.bar
--
return foo()
--
local f = 5 f()
--
local t = {} t.f()
--
local t = {} t:f()
--
local t = {a = {}} t.a.b.c()
--
return (5)()
--
local t = {} return t .. "x"
--
return "x" .. nil
--
local s = "a" return s .. 1 .. {} .. 2
--
return 1 .. true
--
local a = {} return a + 1
--
local a = {} return 1 - a.b
--
return 2 * nil
--
local function f() return x + 1 end return f()
--
local up = nil return (function() return up + 1 end)()
--
local up = nil return (function() return up.x end)()
--
local t = setmetatable({}, {__index = function(t, k) return k .. "!" end}) return t.x, t[1], rawget(t, 'x')
--
local t = setmetatable({}, {__index = {a = 1}}) return t.a, t.b
--
local log = {} local t = setmetatable({}, {__newindex = function(t, k, v) rawset(t, k, v * 2) end}) t.a = 5 t.a = 6 return t.a
--
local m = {} m.__add = function(a, b) return 'add' end m.__sub = function() return 'sub' end m.__concat = function() return 'cat' end m.__unm = function() return 'neg' end m.__mod = function() return 'mod' end m.__pow = function() return 'pow' end local t = setmetatable({}, m) return t + 1, 1 - t, t .. 'x', 'x' .. t, 1 .. 2 .. t, -t, t % 2, 2 ^ t
--
local m = {__eq = function() return true end, __lt = function() return true end, __le = function() return false end} local a, b = setmetatable({}, m), setmetatable({}, m) return a == b, a ~= b, a < b, a <= b, a > b, a == 1
--
local m = {__lt = function() return false end} local a, b = setmetatable({}, m), setmetatable({}, m) return a <= b
--
local a, b = setmetatable({}, {__lt = function() return true end}), setmetatable({}, {__lt = function() return true end}) return a < b
--
local t = setmetatable({}, {__call = function(self, a, b) return type(self), a, b end}) return t(1, 2)
--
local t = setmetatable({}, {__tostring = function() return 'me' end}) return tostring(t)
--
local t = setmetatable({}, {__metatable = 'no'}) return getmetatable(t), pcall(setmetatable, t, {})
--
return setmetatable({})
--
return setmetatable(1, {})
--
return getmetatable('').__index == string
--
for i = 1, 3 do for j = 1, 3 do if j == 2 then break end end end return 1
--
local n = 0 for i = 10, 1, -3 do n = n + i end for i = 1, 0 do n = 100 end for i = 1, 2, 0.25 do n = n + 1 end return n
--
for i = 1, "x" do end
--
for i = "a", 1 do end
--
for i = 1, 2, {} do end
--
local n = 0 for i = "1", "3" do n = n + i end return n
--
local n = 0 while true do n = n + 1 if n > 5 then break end end repeat local z = n n = n - 1 until z < 3 return n
--
for k in 5 do end
--
for k, v in pairs(nil) do end
--
for k, v in ipairs() do end
--
local fs = {} for i = 1, 3 do fs[i] = function() i = i + 1 return i end end return fs[1](), fs[1](), fs[2]()
--
local function counter() local n = 0 return function() n = n + 1 return n end, function() return n end end local inc, get = counter() inc() inc() return get()
--
local a = {} local i = 1 i, a[i] = i + 1, 20 return i, a
--
local a, b = 1, 2 a, b = b, a return a, b
--
local t = {1, 2, 3} local a, b = unpack(t) return a, b, select('#', unpack(t)), select(2, unpack(t))
--
return unpack({1, 2, 3}, 2), unpack({1, 2}, 2, 4)
--
return select('#', unpack({}, 1, 7990)), pcall(unpack, {}, 1, 8000)
--
return select(-1, 1, 2, 3), select(5, 1), pcall(select, 0, 1), pcall(select, -5, 1)
--
return tonumber("10"), tonumber("0x1F"), tonumber("  12  "), tonumber("1 2"), tonumber(""), tonumber("1e"), tonumber("inf"), tonumber("nan"), tonumber({}), tonumber(nil)
--
return tonumber("ff", 16), tonumber("zz", 36), tonumber("8", 8), tonumber("777", 8), tonumber("-ff", 16), tonumber("0xff", 16), tonumber("1.5", 10)
--
return tonumber()
--
return tonumber("1", 99)
--
return tostring(nil), tostring(true), tostring(12), tostring("x"), tostring()
--
return type()
--
return type(nil), type({}), type(type), type('x'), type(2), type(true)
--
return assert(1, 2, 3), pcall(assert, false), pcall(assert, nil, "why"), pcall(assert)
--
return assert(false, "message")
--
return error("x")
--
return error("x", 0)
--
return error("x", 2)
--
return error()
--
return error({code = 1})
--
local function f() error("deep", 2) end
f()
--
return pcall(error, "x"), pcall(error), pcall(error, nil)
--
return pcall(5)
--
return xpcall(function() error("a") end, function(e) return e .. "!" end)
--
return xpcall(function() return 1, 2 end, function(e) return e end)
--
return pcall(function() local x = nil; x() end)
--
return rawequal("a", "a"), rawequal({}, {}), rawget({5}, 1), rawset({}, 1, 2)
--
return next({}), next({10}), next({a = 1}), pcall(next, {}, 'x')
--
return loadstring("return 1 + 1")(), loadstring("x ="), loadstring("return ...", "name")(7), loadstring("error('e')", "=chunk") and 1
--
return loadstring("x = = 1", "@file"), loadstring("this is a long first line of a chunk that is longer than sixty characters\nx"), loadstring("a\nb")
--
return load(function() return nil end), pcall(load, 5)
--
local n = 0 return load(function() n = n + 1 return ({"return ", "4", "2"})[n] end)()
--
return math.abs(-1), math.ceil(1.2), math.floor(-1.2), math.max(1, 5, 3), math.min(2, 0), math.fmod(-7, 3), math.fmod(7, -3), math.huge, math.pi
--
return math.frexp(8), math.frexp(0.3), math.ldexp(0.5, 4), math.modf(3.7), math.modf(-3.7), math.modf(1/0), math.sqrt(2), math.exp(1), math.log(10), math.log10(1000), math.pow(2, 8)
--
return math.random(), math.random(), math.random(10), math.random(5, 9), math.random(100)
--
math.randomseed(42) return math.random(), math.random(1000)
--
return math.random(0)
--
return math.random(3, 1)
--
return math.floor("x")
--
return math.floor({})
--
local f = math.floor return f({})
--
return math.max()
--
return math.deg(math.pi), math.rad(180), math.sin(1), math.cos(1), math.tan(1), math.atan2(1, 2), math.asin(1), tostring(math.sinh(1)), tostring(math.cosh(1)), tostring(math.tanh(1))
--
return ("hello"):upper(), ("HeLLo"):lower(), ("abc"):reverse(), ("ab"):rep(3), ("x"):rep(0), ("abc"):len()
--
return ("hello"):sub(2), ("hello"):sub(2, 3), ("hello"):sub(-3), ("hello"):sub(-3, -2), ("hello"):sub(0), ("hello"):sub(10), ("hello"):sub(3, 1), ("hello"):sub(-100, 2)
--
return ("hello"):byte(), ("hello"):byte(2, 4), ("hello"):byte(-1), ("hello"):byte(10), string.char(72, 105), string.char()
--
return string.char(256)
--
return string.char("a")
--
return string.rep()
--
return ("x"):rep({})
--
return string.sub()
--
return ("hello world"):find("o w"), ("hello"):find("l+"), ("hello"):find("xyz"), ("hello"):find(""), ("hello"):find("", 10), ("a.b"):find(".", 1, true), ("a.b"):find("%.")
--
return ("hello"):find("(l)(l)"), ("hello"):match("h(.-)o"), ("hello"):match("()ll()"), ("key=val"):match("(%w+)=(%w+)"), ("x"):match("y")
--
return ("  trim  "):match("^%s*(.-)%s*$"), ("2024-01-02"):match("(%d+)-(%d+)-(%d+)"), ("[[x]]"):match("%[%[(.*)%]%]")
--
return ("THE (quick) fox"):find("%((%a+)%)"), ("f(a(b)c)d"):match("%b()"), ("THE (quick) fox"):gsub("%f[%a]%a+", "W")
--
return ("hello world"):gsub("o", "0"), ("hello"):gsub("", "-"), ("abc"):gsub("%w", "%0%0"), ("abc"):gsub("(a)(b)", "%2%1"), ("hello"):gsub("l", "L", 1)
--
return ("$name is $age"):gsub("%$(%w+)", {name = "Bob", age = 42}), ("abc"):gsub("%w", function(c) if c == 'b' then return nil end return c:upper() end), ("abc"):gsub("b", {b = false})
--
return ("abc"):gsub("b", function() return {} end)
--
return ("abc"):gsub("b")
--
return ("abc"):gsub("(", "x")
--
return ("abc"):gsub("%", "x")
--
return ("abc"):find("[a")
--
return ("abc"):find("(()")
--
return ("abc"):find("%1")
--
return ("abc"):gsub("a", "%2")
--
return ("aXb"):find("%u"), ("a1"):find("%D"), ("a_b"):find("%W"), ("\0a"):find("%z"), ("a-b"):find("[%-]"), ("a]b"):find("[]]"), ("a^b"):find("[x^]"), ("abc"):find("[^a]"), ("b"):find("[a-c]")
--
local t = {} for k, v in ("a=1, b=2"):gmatch("(%w+)=(%w+)") do t[#t + 1] = k .. v end for w in ("one two"):gmatch("%a+") do t[#t + 1] = w end return t
--
local n = 0 for _ in ("abc"):gmatch("") do n = n + 1 end return n
--
return string.format("%d %5d %-5d| %05d %+d", 1, 2, 3, 4, 5), string.format("%x %X %#x %o", 255, 255, 255, 8), string.format("%c%c", 65, 66)
--
return string.format("%f %.2f %10.3f %e %E %g %G %.3g", 1.5, 1.555, 2.5, 12345.678, 12345.678, 0.00001, 1e20, 1234.5)
--
return string.format("%s %10s %-10s| %.2s", "a", "b", "c", "defg"), string.format("%q", 'a "b"\n\\ \0 \r'), string.format("%%")
--
return string.format("%s", {}):sub(1, 5)
--
return string.format("%d", "10"), string.format("%s", 1)
--
return string.format("%d", "x")
--
return string.format("%d")
--
return string.format("%y", 1)
--
return string.format("%123d", 1)
--
return string.format("%d", 3.99), string.format("%d", -3.99), string.format("%u", 3), string.format("%i", 2^31), string.format("%.0f", 0.5), string.format("%.0f", 1.5), string.format("%5.1f|%-8.2f|", 2.25, 2.25)
--
return string.format("%.14g", 3.14159265358979), string.format("%.3f", 2/3), string.format("%5s%%", "x"), string.format("%.20f", 0.1), string.format("%g", 100000), string.format("%g", 1000000), string.format("%#g", 1)
--
return table.concat({1, 2, 3}), table.concat({1, 2, 3}, ","), table.concat({}, "x"), table.concat({1, 2, 3}, "-", 2, 3), table.concat({"a", 1.5, "b"}, " ")
--
return table.concat({1, {}, 3})
--
return table.concat({1, 2}, ",", 1, 5)
--
local t = {1, 2, 3} table.insert(t, 4) table.insert(t, 1, 0) local r = table.remove(t) local s = table.remove(t, 1) return t, r, s, table.remove({}), table.remove(t, 10)
--
return table.insert({}, 1, 2, 3)
--
return table.insert({})
--
return table.insert(nil, 1)
--
local t = {5, 2, 8, 1, 9, 3} table.sort(t) return t
--
local t = {5, 2, 8, 1, 9, 3} table.sort(t, function(a, b) return a > b end) return t
--
local t = {"b", "a", "c"} table.sort(t) return t
--
table.sort({1, "a", 2})
--
table.sort({3, 1, 2, 4, 5, 6, 7}, function(a, b) return true end)
--
return table.getn({1, 2, 3}), table.maxn({1, 2, [10] = 3, x = 1}), table.foreach({a = 1}, function(k, v) return k .. v end), table.foreachi({1, 2}, function(i, v) if i == 2 then return v end end)
--
return table.setn({}, 1)
--
local co = coroutine.create(function(a, b) local c = coroutine.yield(a + b) local d, e = coroutine.yield(c * 2) return d + e end) return coroutine.resume(co, 1, 2), coroutine.resume(co, 10), coroutine.resume(co, 3, 4), coroutine.resume(co), coroutine.status(co)
--
local gen = coroutine.wrap(function() for i = 1, 3 do coroutine.yield(i) end end) return gen(), gen(), gen(), gen()
--
local co = coroutine.create(function() error("inside") end) return coroutine.resume(co)
--
local co = coroutine.wrap(function() error("inside") end) co()
--
return coroutine.running(), coroutine.status(coroutine.create(function() end)), pcall(coroutine.yield, 1)
--
local co co = coroutine.create(function() return coroutine.status(co), coroutine.resume(co) end) return coroutine.resume(co)
--
return coroutine.create(5)
--
return cjson.encode({1, 2, 3}), cjson.encode({}), cjson.encode({a = 1}), cjson.encode("a\"b\\c/d\n\t\1\127"), cjson.encode(1.5), cjson.encode(1e20), cjson.encode(true), cjson.encode(cjson.null), cjson.encode({1, nil, 3})
--
return cjson.encode({[1] = 1, [5] = 2}), cjson.encode({[1.5] = 1}), cjson.encode({x = {y = {1}}})
--
return cjson.encode({[1000] = 1})
--
return cjson.encode({[true] = 1})
--
return cjson.encode(function() end)
--
return cjson.encode(0/0)
--
return cjson.encode()
--
local t = {} t.t = t return cjson.encode(t)
--
return cjson.decode('{"a":[1,2,{"b":null}],"c":"x\\u00e9\\ud83d\\ude00","d":true,"e":-1.5e3}')
--
return cjson.decode('[]'), cjson.decode(' [ 1 , 2 ] '), cjson.decode('"x"'), cjson.decode('1'), cjson.decode('null') == cjson.null
--
return cjson.decode('[1,2')
--
return cjson.decode('{"a" 1}')
--
return cjson.decode('{a:1}')
--
return cjson.decode('')
--
return cjson.decode('[1] x')
--
return cjson.decode('"\\x"')
--
return cjson.decode('"abc')
--
return cjson.decode('[nan, inf, 0x10, -inf]')
--
return cjson.decode('[01]')
--
return cjson.encode_max_depth(), cjson.encode_sparse_array(), cjson.encode_number_precision(3), cjson.encode(1/3), cjson.encode_number_precision(14)
--
return cmsgpack.pack(1, -1, 200, 70000, -200, -70000, 2^40, 1.5, 0.1, "abc", true, false, nil, {1, 2}, {a = 1}, {})
--
return cmsgpack.unpack(cmsgpack.pack(1, -1, 200, 70000, -200, -70000, 2^40, 1.5, 0.1, "abc", true, false, {1, 2}, {a = 1}, {}))
--
return cmsgpack.pack(("x"):rep(40)), cmsgpack.pack(("x"):rep(300)):sub(1, 5), cmsgpack.unpack_one(cmsgpack.pack(1, 2)), cmsgpack.unpack_limit(cmsgpack.pack(1, 2, 3), 2), cmsgpack.unpack_one(cmsgpack.pack(1, 2), 1)
--
return cmsgpack.pack()
--
return cmsgpack.unpack("\146\1")
--
return cmsgpack.unpack("\193")
--
return cmsgpack.unpack_one("abc", 10)
--
return struct.pack("<ihb", 1, 2, 3), struct.pack(">I2", 258), struct.pack("s", "abc"), struct.pack("c2", "abc"), struct.pack("c0", "abc"), struct.pack("<d", 1.5), struct.pack("<f", 1.5), struct.pack("!4 b i", 1, 2), struct.pack("xB", 255)
--
return struct.unpack("<ihb", struct.pack("<ihb", -1, -2, -3)), struct.unpack(">I2", "\1\2"), struct.unpack("s", "abc\0def"), struct.unpack("bc0", "\3abcd"), struct.unpack("<d", struct.pack("<d", 0.1)), struct.unpack("I2", "\1\2\3\4", 3)
--
return struct.size("ihb"), struct.size("!8 b d"), struct.size("c10")
--
return struct.size("s")
--
return struct.unpack("i", "ab")
--
return struct.pack("y", 1)
--
return struct.pack("i33", 1)
--
return bit.band(12, 10), bit.bor(12, 10), bit.bxor(12, 10), bit.bnot(0), bit.lshift(1, 31), bit.rshift(-1, 28), bit.arshift(-16, 2), bit.rol(1, 33), bit.ror(1, 1), bit.bswap(1), bit.tobit(2^32 + 5), bit.tohex(255), bit.tohex(255, 4), bit.tohex(255, -4)
--
return bit.band("x")
--
return bit.band()
--
local x = 
--
local 1 = 2
--
if x then
--
for i = 1 do end
--
return return
--
x = }
--
local s = "abc
--
local s = [[abc
--
return "\400"
--
return 3x
--
return 0x
--
return a b
--
break
--
f(
--
local t = {1, 2
--
return ...
--
return (function() return ... end)()
--
goto x
--
x.y:z = 1
--
local function f() end f() = 1
--
a = 1 b = 2 c
--
return [==[a]]b]==], [[
x]], "a\
b", '\65\066\x', "\z"
--
return 1 --[[ comment ]] + --[==[ x
]==] 2 -- end
--
return not nil, not 0, not not 1, nil and 1, false or 2, 1 and 2, nil or false, 1 or error("x")
--
return 2 ^ 3 ^ 2, -2 ^ 2, not 1 == 2, 1 .. 2 == "12", 1 + 2 < 4, "a" .. "b" .. "c" == "abc", 2 * 3 % 4, 1 - 1 - 1
--
local t = {f = function(self, x) return x, self.n end, n = 5} function t.g(x) return x end function t:h(x) return self.n + x end return t:f(1), t.g(2), t:h(3)
--
local s = 0 for _, v in ipairs({1, 2, nil, 4}) do s = s + v end return s
--
local t = {} for i = 1, 100 do t[i] = i end local s = 0 for k, v in pairs(t) do s = s + v if k % 2 == 0 then t[k] = nil end end return s, #t
--
string.foo = 1
--
local t = string t.len = nil
--
rawset(string, 'x', 1)
--
table.insert(math, 1)
--
KEYZ = 1
--
local function f(n) if n == 0 then return 'done' end return f(n - 1) end return f(100000)
--
local function f(n) return 1 + f(n + 1) end return (pcall(f, 1))
--
local function f(n) return 1 + f(n + 1) end return pcall(f, 1)
--
local s = '' for i = 1, 300 do s = s .. i end return #s, s:sub(-10)
--
return string.gfind == string.gmatch, string.gfind("a", "a")()
--
return collectgarbage("foo")
--
return ("%d items"):format(3), ("x"):format(), ("a,b,,c"):find(",", 3)
--
local r = {} for k, v in pairs({10, 20, 30, a = 1, b = 2}) do r[#r + 1] = tostring(k) .. tostring(v) end return table.concat(r, " ")
--
return pcall(string.rep), pcall(string.rep, "x", {}), pcall(("x").rep, "x", -1)
--
return tostring(1e15), tostring(123456.789e3), tostring(0.1 + 0.2), tostring(1e300 * 1e10), 1e15 .. "", 2^63, -2^63, 2^64
--
return cjson.encode({1.5, -0.001, 0.0001, 99999999999999, 100000000000000, 1234567.125, 12345678.5, 0.123456789012345, -7})
--
return tostring(tonumber(" 007 ")), tonumber("999999999999999") % 1000, tonumber("9007199254740993") % 10, tostring(tonumber("12a"))
--
return string.format("%g %g %.3g %.3g %.2g %#g", 999999, 1000000, 1.5, 1.125, 100, 2)
--
local a = 0 return a, -0, -a
--
local a = -0 return a, 0, (function() return 0, -0 end)()
