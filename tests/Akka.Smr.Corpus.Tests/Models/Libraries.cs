using System.Collections.Immutable;
using Akka.Smr.Corpus.FSharp;
using Ardalis.SmartEnum;
using CSharpFunctionalExtensions;
using NodaTime;
using OneOf;

namespace Akka.Smr.Corpus.Tests.Models;

/// <summary>The types of common libraries, and of F#.</summary>
public static class Libraries
{
    public static DomainModel Ulids => OfValues("ulid", step => new Ulid(new Guid(step, 0, 0, new byte[8])), id => $"{id}");

    public static DomainModel NodaTimes => OfValues(
        "noda-time", step => new Booking(Instant.FromUnixTimeSeconds(step), new LocalDate(2026, 1, step), Duration.FromMinutes(step)),
        booking => $"{booking}");

    public static DomainModel NodaCalendars => OfValues(
        "noda-calendars",
        step => (
            Instant.FromUnixTimeSeconds(step * 86400).InZone(DateTimeZoneProviders.Tzdb["Europe/Paris"]), Period.FromMonths(step),
            new YearMonth(2026, step), new LocalTime(step, 0)),
        all => $"{all}");

    public static DomainModel Intervals => OfValues(
        "noda-interval", step => new Interval(NodaConstants.UnixEpoch, Instant.FromUnixTimeSeconds(step)), interval => $"{interval}") with
    {
        Expected = Verdict.Refused,
    };

    public static DomainModel Stays => OfValues(
        "noda-date-interval", step => new DateInterval(new(2026, 1, 1), new(2026, 1, step)), stay => $"{stay}") with
    {
        Expected = Verdict.Refused,
    };

    public static DomainModel Alternatives =>
        OfValues("one-of", step => OneOf<int, string>.FromT1($"{step}"), one => $"{one}") with { Expected = Verdict.Refused };

    public static DomainModel Maybes =>
        OfValues("maybe", step => Maybe.From($"{step}"), maybe => $"{maybe}") with { Expected = Verdict.Refused };

    public static DomainModel VogenValues => OfValues(
        "vogen-values",
        step => new Sale(OrderId.From(-step), Sku.From($"\"{step}"), Price.From(step * 1.10m), step % 2 == 0 ? null : OrderId.From(1)),
        sale => $"{sale}");

    public static DomainModel VogenGuids => OfValues("vogen-guids", step => UserId.From(new Guid(step, 0, 0, new byte[8])), id => $"{id}");

    public static DomainModel VogenKeys => Of(
        "vogen-keys", () => new Stock(ImmutableSortedDictionary<OrderId, Sku>.Empty), step => new Added<OrderId>(OrderId.From(step % 3)),
        (stock, added) => new Stock(stock.Articles.SetItem(added.Value, Sku.From($"s{stock.Articles.Count}"))),
        stock => Join(stock.Articles));

    public static DomainModel SmartEnums => OfValues(
        "smart-enum", step => Tier.FromValue(step % 3), tier => $"{tier} {tier.Discount} {ReferenceEquals(tier, Tier.Silver)}");

    public static DomainModel FSharpOrders => Of("f-sharp", () => Orders.initial, Orders.step, Orders.apply, Orders.show);

    public sealed record Booking(Instant At, LocalDate Day, Duration Length);

    public sealed record Sale(OrderId Order, Sku Article, Price Price, OrderId? Earlier);

    public sealed record Stock(ImmutableSortedDictionary<OrderId, Sku> Articles);

    public class Tier : SmartEnum<Tier>
    {
        public static readonly Tier Basic = new(nameof(Basic), 0);
        public static readonly Tier Silver = new(nameof(Silver), 1);
        public static readonly Tier Gold = new GoldTier();

        private Tier(string name, int value)
            : base(name, value)
        {
        }

        public virtual int Discount => 0;

        private sealed class GoldTier() : Tier(nameof(Gold), 2)
        {
            public override int Discount => 10;
        }
    }
}
