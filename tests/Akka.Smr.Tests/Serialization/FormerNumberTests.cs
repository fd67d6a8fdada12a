using System.Numerics;
using System.Reflection;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Version 1.4.0 has no converter for some numbers of .NET 11, and stores them like any struct without public members.</summary>
public sealed class FormerNumberTests : ChangedTypesTest
{
    [Theory]
    [MemberData(nameof(Formats))]
    public void Number_that_was_stored_without_members_is_read_as_its_default(int format)
    {
        ReadsDefault<Decimal32>(format);
        ReadsDefault<Decimal64>(format);
        ReadsDefault<Decimal128>(format);
        ReadsDefault<BFloat16>(format);
    }

    [Fact]
    public void Object_with_a_member_is_no_number() => Assert.Throws<UnreadablePartException>(
        () => Load<Reading<Decimal64>>(Convert<Amount, Decimal64>(Save(new Reading<Amount>(new Amount(7), null, null, 1), 4))));

    private static byte[] Convert<TOld, TNew>(byte[] stored) => Replace(
        Replace(stored, $"{typeof(TOld).FullName}, {typeof(TOld).Assembly.GetName().Name}", typeof(TOld).FullName!),
        typeof(TOld).FullName!,
        $"{typeof(TNew).FullName}, {typeof(TNew).Assembly.GetName().Name}");

    private void ReadsDefault<T>(int format)
        where T : struct
    {
        Assert.Empty(typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance));
        var stored = Save(new Reading<Opaque>(default, default(Opaque), default(Opaque), 7), format);

        Assert.Equal(new Reading<T>(default, default(T), default(T), 7), Load<Reading<T>>(Convert<Opaque, T>(stored)));
    }

    public readonly record struct Opaque;

    public readonly record struct Amount(int Cents);

    public sealed record Reading<T>(T Value, T? Limit, object? Share, int Count)
        where T : struct;
}
