using System.Globalization;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using CsCheck;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>Properties of the parsers of configuration text. A fixed seed gives every run the same inputs.</summary>
public sealed class TextParserProperties
{
    private const int Samples = 500;

    private static readonly Gen<string> Space = Gen.OneOf("", " ", "  ", "\t", "\u00a0", "\u202f");

    private static readonly Gen<string> Durations = Gen.Select(
        Gen.Int[0, 99_999], Gen.OneOf("", ".5", ".25"), Space, Gen.OneOf("ms", "millis", "s", "seconds", "m", "minute", "h", "d", "days"),
        static (whole, fraction, space, unit) => $"{whole}{fraction}{space}{unit}");

    private static readonly Gen<string> Sizes = Gen.Select(
        Gen.Int[0, 999_999], Space, Gen.OneOf("", "b", "bytes", "kB", "K", "k", "KiB", "MB", "m", "Mi", "GB", "GiB", "terabytes", "TiB"),
        static (count, space, unit) => $"{count}{space}{unit}");

    private static readonly Gen<MemberAddress[]> Members = Gen.Select(
        Gen.String[Gen.Char["ab1-_.,;"], 0, 6], Gen.OneOf("h", "10.0.0.1", "[::1]"), Gen.Int[1, 65_535], Gen.Bool, Gen.Byte[0, 3],
        static (name, host, port, isWitness, priority) =>
            new MemberAddress($"n{name}", $"akka.tcp://s@{host}:{port}") { IsWitness = isWitness, Priority = priority }).Array[0, 7];

    private static readonly Gen<string> Separator = Gen.OneOf(",", ", ", " ;", "\n", ",\r\n", ",\u00a0");

    [Fact]
    public void Durations_that_Akka_reads_have_the_same_value() =>
        ForAll(Durations, static text => Assert.Equal(Hocon(text).GetTimeSpan("value"), ValueText.Duration(text)));

    [Fact]
    public void Sizes_that_Akka_reads_have_the_same_value() =>
        ForAll(Sizes, static text => Assert.Equal(Hocon(text).GetByteSize("value", null), ValueText.Bytes(text)));

    [Fact]
    public void Every_duration_and_size_round_trips() => ForAll(Gen.Long[0, long.MaxValue], static number =>
    {
        var time = new TimeSpan(number);
        Assert.Equal(time, ValueText.Duration(time.ToString("c", CultureInfo.InvariantCulture)));
        Assert.Equal(time, ValueText.Duration(string.Create(CultureInfo.InvariantCulture, $"{number / 10_000m} MS")));
        Assert.Equal(number, ValueText.Bytes(string.Create(CultureInfo.InvariantCulture, $"{number / 1000m}KB")));
    });

    [Fact]
    public void Member_lists_round_trip_with_any_separator() => ForAll(Gen.Select(Members, Separator, Gen.Bool), static input =>
    {
        var (members, separator, isBracketed) = input;
        var text = isBracketed ? $"[{string.Join(separator, members.Select(member => $"\"{Line(member)}\""))}]" : Join(members, separator);
        Assert.Equal(members, MemberList.ParseAll(text, "members"));
    });

    [Fact]
    public void Cut_or_mutated_text_is_read_or_refused_with_a_configuration_exception()
    {
        var texts = Gen.OneOf(Durations, Sizes, Gen.Select(Members, Separator, Join), Gen.Const("1.02:03:04"), Gen.Const("9e28 EiB"));
        var mutated = Gen.Select(texts, Gen.Int[0, 999], Gen.Int[0, 30], Gen.String[Gen.Char["09e-+.,:/@=[]\"% \u00a0\uFEFF\0M"], 0, 30],
            static (text, at, removed, inserted) =>
            {
                var start = at % (text.Length + 1);
                return text.Remove(start, Math.Min(removed, text.Length - start)).Insert(start, inserted[..(inserted.Length % 4)]);
            });

        ForAll(mutated, static text =>
        {
            var reader = new SettingsReader(Hocon(text), "section");
            Func<string, object>[] reads = [key => reader.Time(key), key => reader.Bytes(key), key => reader.Count(key), reader.Members];
            foreach (var error in reads.Select(read => Record.Exception(() => read("value"))).OfType<Exception>())
                Assert.StartsWith("section.value", Assert.IsType<ConfigurationException>(error).Message);
        });
    }

    [Fact]
    public void SmrConfig_keeps_every_quoted_text() => ForAll(Gen.String[Gen.Char["a#/\"\\ \u00a0\u200b\uFEFF"], 0, 12], static text =>
        Assert.Equal(Hocon(text).GetString("value"), SmrConfig.Parse($"value\u00a0=\u00a0{Quoted(text)}\n").GetString("value")));

    [Fact]
    public void SmrConfig_reads_any_text_or_names_a_line()
    {
        string[] pieces =
        [
            "a", "b", ".", " = ", "a = ", "b.a = ", "a {", "{", "}", "[", "]", ",", " ", "\n", "\n", "\r", "#", "\"", "\"x\"", "\"\"\"",
            "\\", "${a}", "${?b}", "${b.a}", "${?UNSET}", "${SET}", "${", "include ",
        ];

        ForAll(Gen.Int[0, pieces.Length - 1].Array[0, 12].Select(chosen => string.Concat(chosen.Select(at => pieces[at]))), static text =>
        {
            var error = Record.Exception(() => SmrConfig.Parse(text, static name => name == "SET" ? "v" : null, true).ToString());
            if (error is not null)
                Assert.StartsWith("Line ", Assert.IsType<FormatException>(error).Message);
        });
    }

    private static void ForAll<T>(Gen<T> inputs, Action<T> check)
    {
        var random = new PCG(1, 26);
        for (var sample = 0; sample < Samples; sample++)
        {
            var input = inputs.Generate(random, null, out _);
            if (Record.Exception(() => check(input)) is { } failure)
                Assert.Fail($"Sample {sample}, {Check.Print(input)}: {failure}");
        }
    }

    private static string Join(MemberAddress[] members, string separator) => string.Join(separator, members.Select(Line));

    private static string Line(MemberAddress member) =>
        $"{member.Name}={member.Address}{(member.IsWitness ? " witness" : "")} priority={member.Priority}";

    private static string Quoted(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private static Config Hocon(string text) => ConfigurationFactory.ParseString($"value = {Quoted(text)}\n");
}
