using Akka.Smr.Model.HoconFiles;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>Tests texts that would exhaust the stack or the heap of Akka.NET's parser.</summary>
public sealed class HoconLimitTests
{
    [Theory]
    [InlineData("length", "limit is 4194304")]
    [InlineData("sections", "nested deeper than the limit of 64")]
    [InlineData("lists", "nested deeper than the limit of 64")]
    [InlineData("keys", "nested deeper than the limit of 64")]
    [InlineData("chain forward", "chain of substitutions exceeds the limit of 64")]
    [InlineData("chain backward", "chain of substitutions exceeds the limit of 64")]
    [InlineData("doubling", "copy more than the limit of 16777216")]
    public void Text_past_a_limit_is_refused_with_little_memory(string shape, string words)
    {
        var text = shape switch
        {
            "length" => new string(' ', HoconLimits.Length + 1),
            "sections" => Repeat(100_000, static _ => "a {"),
            "lists" => $"a = {new string('[', 100_000)}",
            "keys" => $"{Repeat(100_000, static _ => "a.")}a = 1",
            "chain forward" => Repeat(5000, static i => $"a{i} = ${{a{i + 1}}}\n") + "a5000 = 1",
            "chain backward" => "a0 = 1\n" + Repeat(5000, static i => $"a{i + 1} = ${{a{i}}}\n"),
            _ => "a0 = 1\n" + Repeat(50, static i => $"a{i + 1} = ${{a{i}}}${{a{i}}}\n"),
        };
        var before = GC.GetAllocatedBytesForCurrentThread();

        var refusal = Assert.Throws<FormatException>(() => SmrConfig.Parse(text));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 32 << 20);
        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Text_at_the_limits_is_read()
    {
        var path = $"{Repeat(63, static _ => "k.")}k";
        var text = $"{path} = 7\na0 = ${{{path}}}\n{Repeat(63, static i => $"a{i + 1} = ${{a{i}}}\n")}#";

        Assert.Equal(7, SmrConfig.Parse(text.PadRight(HoconLimits.Length, 'x')).GetInt("a63"));
    }

    private static string Repeat(int times, Func<int, string> part) => string.Concat(Enumerable.Range(0, times).Select(part));
}
