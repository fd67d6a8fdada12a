using System.Globalization;
using System.Net;
using System.Net.Mail;
using System.Numerics;

namespace Akka.Smr.Corpus.Tests.Models;

/// <summary>The less common values of .NET.</summary>
public static class Framework
{
    public static DomainModel Scalars => OfValues(
        "framework-scalars",
        step => new Shift(
            new(2026, 1, step), new(8, step), new($"https://example.org/a%20b?q={step}"), new(1, step), BigInteger.Pow(10, 20 + step),
            Int128.MaxValue - step, CultureInfo.InvariantCulture),
        shift => $"{shift}");

    public static DomainModel Floats => OfValues(
        "decimal-and-brain-floats",
        step => new Readings(
            Decimal32.Parse($"{step}.10", CultureInfo.InvariantCulture), step == 1 ? Decimal64.NaN : Decimal64.NegativeZero,
            Decimal128.Parse($"{step}.{new string('3', 33)}E+6000", CultureInfo.InvariantCulture), (BFloat16)(step / 3f),
            (Decimal128)step / 7, new() { [(Decimal64)step / 4] = default }),
        readings => $"{readings with { Rates = [] }} {Join(readings.Rates)}");

    public static DomainModel Addresses => OfValues(
        "ip-and-mail-address", step => (step == 1 ? IPAddress.Loopback : new IPAddress(step), new MailAddress($"a{step}@example.org")),
        both => $"{both}");

    public static DomainModel Zone => OfValues(
        "time-zone", _ => TimeZoneInfo.TryFindSystemTimeZoneById("Europe/Paris", out var paris) ? paris : TimeZoneInfo.Utc,
        zone => $"{zone.Id} {zone.GetUtcOffset(new DateTime(2026, 7, 1))}");

    public static DomainModel Memory =>
        OfValues("read-only-memory", step => new ReadOnlyMemory<byte>([0, 1, (byte)step], 1, 2), bytes => Join(bytes.ToArray()));

    public sealed record Readings(
        Decimal32 Price, Decimal64? Limit, Decimal128 Total, BFloat16 Weight, object Share, Dictionary<Decimal64, Decimal32> Rates);

    public sealed record Shift(DateOnly Day, TimeOnly Start, Uri Link, Version Release, BigInteger Wei, Int128 Serial, CultureInfo Culture);
}
