using System.Globalization;
using CsCheck;
using Xunit;

namespace Akka.Smr.TestSupport.Parsers;

/// <summary>
/// Property tests for hand-written parsers, shared by all test projects. Every run draws the same cases.
/// <c>SMR_PARSER_CASES</c> sets how many.
/// </summary>
public static class ParserCheck
{
    // A parser may allocate this much for buffers and an exception, plus an amount proportional to its input.
    private const int FixedAllowance = 128 * 1024;
    private const int AllowancePerByte = 64;

    private static readonly int Cases =
        int.TryParse(Environment.GetEnvironmentVariable("SMR_PARSER_CASES"), CultureInfo.InvariantCulture, out var cases) ? cases : 2000;

    /// <summary>Short byte strings, including the empty one.</summary>
    public static Gen<byte[]> Bytes { get; } = Gen.Byte.Array[0, 24];

    /// <summary>Valid Unicode text with characters of one to four UTF-8 bytes, including the empty text.</summary>
    public static Gen<string> Text { get; } =
        Gen.OneOf("a", "Z", "7", " ", ":", ".", "\"", "é", "€", "😀").Array[0, 8].Select(static parts => string.Concat(parts));

    /// <summary>Numbers that are valid as an index, a term or a count.</summary>
    public static Gen<long> Natural { get; } = Gen.OneOf<long>(Gen.Long[0, 300], Gen.Long[0, long.MaxValue / 4]);

    /// <summary>Asserts a property for generated values, and reports a shrunk counterexample.</summary>
    public static void ForAll<T>(Gen<T> values, Action<T> assert, int weight = 1)
    {
        // CsCheck seeds only the first case of a sample. So the cases are drawn here, and CsCheck shrinks the one that fails.
        var random = new PCG(1, 20261226);
        for (var i = 0; i < Cases * weight; i++)
        {
            var seed = random.ToString();
            var value = values.Generate(random, null, out _);
            if (Record.Exception(() => assert(value)) is not { } failure)
                continue;
            values.Sample(assert, seed: seed, iter: 500, threads: 1);
            Assert.Fail($"The case with seed {seed} failed only once: {failure}");
        }
    }

    /// <summary>
    /// Asserts that damaged input is either read or refused with <typeparamref name="TException"/>, within the memory allowance.
    /// </summary>
    public static void ToleratesDamage<TException>(Gen<byte[]> valid, Action<byte[]> read, int weight = 1)
        where TException : Exception => ToleratesDamage(valid, read, static failure => failure is TException, weight);

    /// <summary>The same for a parser that reports bad input by its result, and never throws.</summary>
    public static void NeverThrows(Gen<byte[]> valid, Action<byte[]> read) => ToleratesDamage(valid, read, static _ => false);

    /// <summary>The same for a parser with several documented exceptions.</summary>
    public static void ToleratesDamage(Gen<byte[]> valid, Action<byte[]> read, Func<Exception, bool> isDocumented, int weight = 1) =>
        ForAll(valid.SelectMany(ByteDamage.Of), bytes => Read(bytes, read, isDocumented), weight);

    /// <summary>Asserts that every change is refused, within the memory allowance. For formats with a checksum.</summary>
    public static void DetectsDamage(Gen<byte[]> valid, Action<byte[]> read, Func<Exception, bool> isDocumented) => ForAll(
        valid.SelectMany(static bytes => ByteDamage.Of(bytes).Where(damaged => !damaged.AsSpan().SequenceEqual(bytes))),
        bytes => Assert.False(Read(bytes, read, isDocumented), $"The damaged input {Convert.ToHexString(bytes)} was accepted."));

    /// <summary>Reads one input and returns whether it was accepted. Fails on an undocumented exception or too much allocation.</summary>
    public static bool Read(byte[] bytes, Action<byte[]> read, Func<Exception, bool> isDocumented)
    {
        var allowance = FixedAllowance + ((long)AllowancePerByte * bytes.Length);
        var (failure, allocated) = Measure(bytes, read);

        // The first call of a code path also pays for static initializers and caches.
        if (allocated > allowance)
            (failure, allocated) = Measure(bytes, read);
        if (failure is not null && !isDocumented(failure))
            Assert.Fail($"Undocumented {failure}\nInput: {Convert.ToHexString(bytes)}");
        if (allocated > allowance)
            Assert.Fail(
                $"Reading {bytes.Length} bytes allocated {allocated}; the limit is {allowance}. Input: {Convert.ToHexString(bytes)}");
        return failure is null;
    }

    private static (Exception? Failure, long Allocated) Measure(byte[] bytes, Action<byte[]> read)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var failure = Record.Exception(() => read(bytes));
        return (failure, GC.GetAllocatedBytesForCurrentThread() - before);
    }
}
