package main

// Productions by type, separated by ";". "@x" is a hole for an expression of type x.
var grammar = map[byte]struct{ leaves, inner string }{
	'A': {leaves: `device.attributes["gpu.io"]`},
	'D': {leaves: `"gpu.io"; 'pci.io'; "none"`},
	'F': {leaves: `model; index; mig; cuda; links; modes; root`},
	'R': {leaves: `==; !=; <; <=; >; >=`},
	'P': {leaves: `+; -; *; /; %`},
	'N': {leaves: `-1; 0; 1; 1; 2; 3`},
	'X': {leaves: `"^H\\d+"; r"(?i)gb$"; "a*"; "[a-c]+?"; "a|ab"; r"\b\w{2,3}"; ""; "."; "[[:upper:]]";
		"(?P<n>a)b?"; r"\pL"; "[^,]+"; "("; "(?=a)"; r"(a)\1"; "a++"`},
	'Q': {leaves: `"80Gi"; "81920Mi"; "1"; "1000m"; "0.5"; "1.5k"; "1.5Gi"; "-2"; "0"; "1e3"; "1Pi"; "1GB"`},
	'V': {leaves: `"12.4.0"; "12.4.0-rc.1"; "12.4.0-rc.10"; "12.4.0-rc"; "12.4.0-2"; "12.4.0+b.01";
		"1.2.3"; "v12.4"; "01.2.3"; "1.2.3-01"; "1-a"`},
	'T': {leaves: `"2024-02-29T23:59:59.999Z"; "2024-03-01T05:29:59.999+05:30"; "1969-12-31T23:59:59.5-00:30";
		"2000-12-31T12:00:00Z"; "1900-03-01T00:00:00,1234567891Z"; "0001-01-01T00:00:00Z"; "2026-01-04T01:02:03+00:00";
		"9999-12-31T23:59:59Z"; "0001-01-01T00:00:00+01:00"; "2023-02-29T00:00:00Z"; "2024-01-01"`},
	'U': {leaves: `"0"; "-0"; "1h30m"; "90m"; "-1.5s"; "+.25ms"; "1ns"; "7µs"; "8760h"; "99999h59m59.999999999s";
		"2562047h47m16.854775807s"; "-9223372036854775808ns"; "2562048h"; "1d"; "5"`},
	'Z': {leaves: `; ; ; "UTC"; ""; "+05:30"; "-08:00"; "-00:30"; "2:90"; "a:00"; "No/Where"`},
	'G': {leaves: `FullYear; Month; Date; DayOfMonth; DayOfYear; DayOfWeek; @H; @H; @H; @H`},
	'H': {leaves: `Hours; Minutes; Seconds; Milliseconds`},
	'C': {leaves: `%s; %s; %d; %x; %X; %o; %b; %@Wf; %@We; %.2s; %%; %; %.f; %5d`},
	'W': {leaves: `; ; .0; .1; .3; .20`},
	'B': {leaves: `@d; @d; 2.5; -0.0; -0.0004; 999.9996; 1234567.891; 1e300; 5e-324; -1.0 / 0.0; "NaN"; "Infinity"`},
	't': {`timestamp(@T); timestamp(@T); timestamp(@N * 987654321)`,
		`(@t + @p); (@p + @t); (@t - @p); timestamp(@i); timestamp(@t); timestamp(string(@t)); [@t, @t].max()`},
	'p': {`duration(@U)`,
		`(@p + @p); (@p - @p); (@t - @t); duration(@p); duration(string(@p)); [@p, @p].sum(); [@p, @p].sort()[0];
		-dyn(@p); (dyn(@t) @P dyn(@p)); [@p].slice(0, 0).sum()`},
	// Any value.
	'e': {`@i; @u; @B; @s; @b; @t; @p; @a; null; b"a\n"; b"\xff"; "\"\x00\x7f\u200b😀\U000e0001"`,
		`@i; @s; @I; @S; @m; @o; @q; @v; type(@e); [@e]; [@e, @e]; {10: @e, 9: @e}; {true: @e, @s: @N}`},
	// Strings that are also compared with their exact value.
	'f': {leaves: `"%s".format([@e]); "%s".format([[@e, @e]]); "@C".format([@e]); "a@C, @C".format([@e, @e]);
		("@C" + "").format([@e, @N]); "%@Wf".format([@B]); "%@We".format([@B]); "%b %o %X".format([@i, @u, @s]);
		string(@t); string(@p); string(int(@t)); string(int(@p)); string(@t.get@G(@Z)); string(@t.get@G(@Z));
		string(@p.get@H())`},
	'a': {`@A.@F; device.attributes[@D].@F; @A["@F"]`, `dyn(@i); dyn(@s); dyn(@d); @A.?@F.orValue(@i)`},
	'b': {`true; false; @A.mig; device.allowMultipleAllocations; has(@A.@F); @D in device.capacity`,
		`@i @R @i; @i @R @i; @i @R @N; @s @R @s; @s @R @s; size(@s) % 2 == 0; @u @R @u; @d @R @d; @i < @d;
		@u >= @i; @a @R @a; @a == @i; @s != @a; (@b) == (@b); @b && @b; @b || @b; !(@b); (@b ? @b : @b);
		@s.contains(@s); @s.startsWith(@s); @s.endsWith(@s); @s.matches(@X); @i in @I; @s in @S; @s in @m;
		@q == @q; @q.isLessThan(@q); @q.isGreaterThan(@q); @q.isInteger(); isQuantity(@Q);
		@v == @v; @v.isLessThan(@v); @v.isGreaterThan(@v); isSemver(@V); isSemver(@V, true);
		@I == @I; @S != @S; @m == @m; @o == @o; @o.hasValue(); has(@m.a); @I.isSorted(); @S.isSorted();
		@I.all(x, 6 / x > @i); @I.exists(x, x == @i); @I.exists_one(x, x > @i); @S.all(n, x, size(x) > n);
		@m.exists(k, x, k == @s || x > @i); @m.existsOne(k, x, x > @N); @A.exists(k, k > @s);
		cel.bind(y, @i, y > 1 || @b); @a.includes(@i); @a.includes(@s); bool(@s); bytes(@s) @R b"a\x62";
		sets.contains(@I, @I); sets.intersects(@S, @S); sets.equivalent(@I, @I); type(@a) == int;
		type(@a) == type(@s); @a == null; size(@S) @R @N; @I.sum() % 2 == 0;
		@t @R @t; @p @R @p; [@t, @t].isSorted(); @p in [@p, @p]; optional.ofNonZeroValue(@e).hasValue();
		type(@e) == google.protobuf.Duration; @f == "" || true; dyn(@e) in @S || true; dyn(@e) in @m`},
	'i': {`@N; @N; @N; 0x10; @A.index; 9223372036854775807; -9223372036854775808`,
		`(@i @P @i); (@i + @N * @N); -(@i); size(@s); @I.size(); size(@m); int(@d); int(@u); int(@s);
		@s.indexOf(@s); @s.indexOf(@s, @N); @s.lastIndexOf(@s); @s.lastIndexOf(@s, @N); @I[@N]; @m[@s]; @m.a;
		@I.sum(); @I.min(); @I.max(); @I.indexOf(@i); @I.lastIndexOf(@i); @q.compareTo(@q); sign(@q);
		@q.asInteger(); @v.compareTo(@v); @v.major(); @v.minor(); @v.patch(); @o.value(); @o.orValue(@i)`},
	'u': {`0u; 1u; 7U; 18446744073709551615u`, `(@u @P @u); uint(@i); uint(@d); uint(@s)`},
	'd': {`0.0; .5; 3.0; -1.25; 1e3; 2.5e-7; 1e21`,
		`(@d @P @d); -(@d); double(@i); double(@u); double(@s); @q.asApproximateFloat()`},
	's': {`""; "a"; 'ab'; "a,b,,a"; " é\u00a0"; """t"""; r"\n"; "\x61\142"; "12"; device.driver; @A.model`,
		`(@s + @s); @s.lowerAscii(); @s.upperAscii(); @s.trim(); @s.charAt(@N); @s.substring(@N);
		@s.substring(@N, @N); @s.replace(@s, @s); @s.replace(@s, @s, @N); @S.join(); @S.join(@s); @S.max();
		string(@i); string(@d); string(@u); string(bytes(@s)); strings.quote(@s); @s.find(@X); @S[@N];
		"%s-%d%%%x".format([string(@s), int(@i), @N]); (@b ? @s : @s)`},
	'q': {`quantity(@Q); quantity(@Q); device.capacity["gpu.io"].memory; device.capacity[@D].share`,
		`@q.add(@q); @q.sub(@q); @q.add(@N); @q.sub(@N)`},
	'v': {`semver(@V); @A.cuda`, `semver(@V, true); semver(@V, false); @A.cuda`},
	'I': {`[1, 2, 3]; [0]; [3, 1, 3,]; @A.links`,
		`[@i, @i]; [?@o, @N]; (@I + @I); @I.map(x, x * @i); @I.map(x, x > 1, -x); @I.filter(x, x != @i);
		@I.transformList(n, x, n + x); @I.sort(); @I.sortBy(x, -x); @I.reverse(); @I.distinct();
		@I.slice(@N, @N); [@I, @I].flatten(); lists.range(@N); [@o, @o].unwrapOpt()`},
	'S': {`["a"]; ["ab", "", "a"]; @A.modes`,
		`[@s, @s]; @s.split(@s); @s.split(@s, @N); @s.findAll(@X); @s.findAll(@X, @N); @m.map(k, k).sort()`},
	'm': {`{"a": 1}; {"ab": 2, "a": 0}`,
		`{@s: @i, "b": @N}; {?"a": @o}; @m.transformMap(k, x, x + @i); @S.transformMapEntry(n, x, {x: n})`},
	'o': {`optional.of(@N); optional.none(); device.attributes[@D].?index`,
		`optional.ofNonZeroValue(@i); @m.?ab; @m[?@s]; @I[?@N]; @o.or(@o); @I.first(); @I.last();
		@o.optMap(x, x + 1); @o.optFlatMap(x, @I[?x]); device.attributes[?@D].index`},
}
