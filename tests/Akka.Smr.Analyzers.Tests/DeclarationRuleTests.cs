using Akka.Smr.Analyzers.Tests.Support;
using Microsoft.CodeAnalysis;
using Xunit;

namespace Akka.Smr.Analyzers.Tests;

/// <summary>Tests the rules on attributes, conversions of times, compute steps and transactions, and the severity of all rules.</summary>
[Trait("Category", "Slow")]
public sealed class DeclarationRuleTests
{
    [Fact]
    public Task Attributes_without_effect_on_a_replicated_type_are_reported() => new UserProject(("Cards.cs", """
        using System.Text.Json.Serialization;
        using Akka.Smr;
        using Akka.Smr.Aggregates;
        record Card([property: JsonIgnore] string Code, List<Money> Limits); // SMR0021
        [JsonConverter(typeof(object))] record Money(long Cents); // SMR0021
        record Issue([property: JsonPropertyName("first_name")] string FirstName, Harmless Rest, Converted Values); // SMR0021
        record Converted(Iban Account, Points Bonus, Pin Secret);
        [JsonConverter(typeof(object))] class Iban { Iban(string text) => Text = text; public string Text { get; } }
        [JsonConverter(typeof(object))] struct Points { readonly int _sum; Points(int sum) => _sum = sum; public int Sum => _sum; }
        [JsonConverter(typeof(object))] class Pin { readonly int _digits = 1; public bool Is(int digits) => digits == _digits; }
        record Issued([property: JsonConverter(typeof(object))] DateTime At); // SMR0021
        record Receipt([property: JsonIgnore] int Number); // SMR0021
        record View([property: JsonIgnore] int Number); // SMR0021
        record OnlyForHttp([property: JsonIgnore] int Number);
        record Harmless(
            [property: JsonIgnore, Newtonsoft.Json.JsonProperty] string Hash,
            [property: JsonIgnore, Newtonsoft.Json.JsonIgnore] string Secret,
            [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), JsonPropertyName("note")] string Note,
            [FormerName("Sum")][property: JsonPropertyName("Sum")] int Total,
            [property: JsonConverter(typeof(JsonStringEnumConverter))] DayOfWeek? Day)
        {
            [JsonIgnore] public int Computed => 2 * Total;
        }
        class Cards : Aggregate<Card>
        {
            public Cards()
            {
                Command<Issue>((_, _) => Persist(new Issued(default)).Reply(_ => new Receipt(1)));
                Event<Issued>((card, _) => card);
                Query<int>((_, number) => number > 0 ? new View(number) : "none");
            }
        }
        """)).AssertExpectedDiagnostics();

    [Fact]
    public Task Conversion_by_the_time_zone_is_reported() => new UserProject(("Diary.cs", """
        using Akka.Smr.StateMachines;
        record At<T>(DateTime Time);
        class Diary : StateMachineActor
        {
            public Diary()
            {
                Command<At<int>>(at => Apply.UtcNow > at.Time); // SMR0013
                Command<At<long>>(at => new DateTimeOffset(at.Time)); // SMR0013
                Command<At<char>>(at => TimeZoneInfo.ConvertTimeToUtc(at.Time)); // SMR0013
                Command<At<byte>>(at => new DateTimeOffset(at.Time, TimeSpan.Zero));
                Command<At<bool>>(at => new DateTimeOffset(DateTime.SpecifyKind(at.Time, DateTimeKind.Utc)));
            }
        }
        """)).AssertExpectedDiagnostics();

    [Fact]
    public Task Compute_step_must_be_static_and_all_steps_deterministic() => new UserProject(("Pricing.cs", """
        using Akka.Smr.StateMachines;
        class Pricing : TableStateMachine
        {
            public Pricing()
            {
                var books = Table<int, long>("books");
                Command((int c) => books.Get(c), static (c, book) => book + c, (c, price) => books[c] = price);
                Command((short c) => books.Get(c), Pure, (c, price) => price);
                Command((byte c) => 1, (c, _) => books.Get(c), (c, price) => price); // SMR0022
                Command((long c) => 1L, OfInstance, (c, price) => price); // SMR0022
                Command((char c) => DateTime.UtcNow, static (_, at) => at, (_, at) => at); // SMR0001
                Command((bool c) => 1, static (_, _) => DateTime.UtcNow, (_, at) => at); // SMR0001
                Command((uint c) => 1, static (_, _) => 1, (_, _) => DateTime.UtcNow); // SMR0001
            }

            static long Pure(short c, long book) => book + c;

            long OfInstance(long c, long book) => book + c;
        }
        class Total : StateMachineActor<long>
        {
            public Total() : base(0)
            {
                Command((int c) => c * 2, (total, _, twice) => (total + twice, null)); // SMR0022
                Command(static (long _) => DateTime.UtcNow.Ticks, (_, _, ticks) => (ticks, null)); // SMR0001
            }
        }
        """)).AssertExpectedDiagnostics();

    [Fact]
    public void All_rules_but_three_suggestions_and_one_error_are_warnings() => Assert.Equal(
        ["SMR0011 Info", "SMR0012 Info", "SMR0017 Info", "SMR0026 Error"],
        new StateMachineAnalyzer().SupportedDiagnostics.Where(static rule => rule.DefaultSeverity != DiagnosticSeverity.Warning)
            .Select(static rule => $"{rule.Id} {rule.DefaultSeverity}"));

    [Fact]
    public Task Discarded_steps_are_reported_and_used_ones_are_not() => new UserProject(("Payments.cs", """
        using Akka.Smr.Aggregates;
        static class Payments
        {
            static AggregateTransaction Fee(this AggregateTransaction transfer) => transfer.Execute("accounts", "bank", 1);

            static AggregateTransaction Add(ref AggregateTransaction transfer) => transfer = transfer.Fee();

            static async Task Pay(AggregateTransaction transfer, AggregateTransaction? optional, List<string> ids)
            {
                transfer.Execute("accounts", "ann", 5); // SMR0019
                transfer.Execute("accounts", "ann", 5).Query("accounts", "bob", 0); // SMR0019
                transfer.Expect("accounts", "ann", AggregateVersion.None); // SMR0019
                transfer.WithLockTimeout(TimeSpan.Zero); // SMR0019
                _ = transfer.Execute("accounts", "ann", 5); // SMR0019
                optional?.Execute("accounts", "ann", 5); // SMR0019
                ids.ForEach(id => transfer.Execute("accounts", id, 5)); // SMR0019
                transfer.Fee(); // SMR0019

                transfer = transfer.Execute("accounts", "ann", 5);
                optional = optional?.Fee();
                optional?.Fee().Commit();
                Add(ref transfer);
                await ids.Aggregate(transfer, (all, id) => all.Execute("accounts", id, 5)).Commit();
            }
        }
        """)).AssertExpectedDiagnostics();
}
