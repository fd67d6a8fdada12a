using Akka.Smr.Analyzers.Tests.Support;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Xunit;

namespace Akka.Smr.Analyzers.Tests;

/// <summary>A finding that is certainly a wrong result is an error. One that a correct program can have stays a warning.</summary>
public sealed class CertaintyTests
{
    [Fact]
    public Task Discarded_step_is_an_error_unless_it_may_be_intended() => AssertSeverities("""
        using Akka.Smr.Aggregates;
        static class Payments
        {
            static AggregateTransaction Send(this AggregateTransaction transfer)
            {
                transfer.Commit().Wait();
                return transfer;
            }

            static void Pay(AggregateTransaction transfer, AggregateTransaction? optional, List<string> ids, Action<Action> throws)
            {
                transfer.Execute("accounts", "ann", 5); // Error
                optional?.Execute("accounts", "ann", 5); // Error
                ids.ForEach(id => transfer.Execute("accounts", id, 5)); // Error
                _ = transfer.Execute("accounts", "", 5); // Warning
                throws(() => transfer.Execute("accounts", "", 5)); // Warning
                transfer.Send(); // Warning
            }
        }
        """);

    [Fact]
    public Task Clock_random_number_or_GUID_is_an_error_only_in_a_compared_result() => AssertSeverities("""
        using Akka.Smr.Aggregates;
        record Stamp(DateTime At, Guid Id = default);
        record Cached([property: Akka.Smr.Transient] DateTime At);
        class Till : Akka.Smr.StateMachines.StateMachineActor
        {
            private DateTime _lastSeen;

            public Till(TimeProvider clock)
            {
                Command<int>(_ => DateTime.UtcNow.AddDays(1)); // Error
                Command<long>(_ => new Stamp(default, Guid.NewGuid())); // Error
                Command<byte>(_ => Random.Shared.Next(6)); // Error
                Command<char>(_ => { Publish(new Stamp(DateTime.UtcNow)); return null; }); // Error
                Command<bool>(_ => { _lastSeen = DateTime.UtcNow; return null; }); // Warning
                Command<uint>(_ => new Cached(DateTime.UtcNow)); // Warning
                Command<short>(_ => clock.GetUtcNow()); // Warning
                Command<Stamp>(stamp => stamp.At == default ? DateTime.UtcNow : stamp.At); // Warning
                Command<float>(Discarding(_ => DateTime.UtcNow)); // Warning
                Query<string>(_ => DateTime.UtcNow); // Warning
            }

            private static Func<float, object?> Discarding(Func<float, object?> handler) => number => handler(number) is null;
        }

        class Card : Aggregate<Stamp>
        {
            public Card()
            {
                Command<int>((_, _) => Persist(new Stamp(DateTime.UtcNow)));
                Event<Stamp>((state, _) => state with { Id = Guid.NewGuid() }); // Error
            }
        }
        """);

    [Theory]
    [InlineData(false, "// Warning")]
    [InlineData(true, "")]
    public Task Ignored_member_that_is_stored_is_an_error_unless_that_is_confirmed(bool hasHyperion, string ofName) => AssertSeverities(
        $$"""
        using System.Text.Json.Serialization;
        record Leaked([property: JsonIgnore] string Code); // Error
        record Named([property: JsonPropertyName("first_name")] string FirstName); {{ofName}}
        record HiddenFromHttp([property: JsonIgnore, Newtonsoft.Json.JsonProperty] string Hash);
        record Omitted([property: JsonIgnore, Newtonsoft.Json.JsonIgnore] string Code);
        record Cards(Leaked Leaked, Named Named, HiddenFromHttp Hidden, Omitted Omitted)
        {
            [JsonIgnore]
            public int Length => Leaked.Code.Length;
        }

        class Wallet : Akka.Smr.Aggregates.Aggregate<Cards>;
        """,
        hasHyperion);

    /// <summary>Compares the severities of all diagnostics with the comments at the ends of the lines.</summary>
    private static async Task AssertSeverities(string code, bool hasHyperion = false)
    {
        Compilation compilation = new UserProject(("Code.cs", code)).Compiles().Compilation;
        if (hasHyperion)
            compilation = compilation.AddReferences(CSharpCompilation.Create("Akka.Serialization.Hyperion").ToMetadataReference());
        var expected = from line in code.Split('\n').Index()
                       let parts = line.Item.Split("// ")
                       where parts.Length == 2
                       select $"{line.Index} {parts[1].Trim()}";

        var found = await UserProject.DiagnosticsOf(compilation);

        Assert.Equal(expected, found.Select(static one => $"{one.Location.GetLineSpan().StartLinePosition.Line} {one.Severity}"));
    }
}
