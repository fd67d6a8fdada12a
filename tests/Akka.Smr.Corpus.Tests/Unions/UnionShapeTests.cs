using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Corpus.Tests.StoredContractTests;

namespace Akka.Smr.Corpus.Tests.Unions;

/// <summary>Tests how <see cref="StoredTypesCheck"/> sees unions. A replacement in the file gives the earlier release.</summary>
public sealed class UnionShapeTests
{
    private const string WithRefund = "$0  [value] of type Akka.Smr.Corpus.Tests.Unions.Refund\n\n"
        + "type json record Akka.Smr.Corpus.Tests.Unions.Refund, Akka.Smr.Corpus.Tests\n  Amount: int\n";

    public union Endless<T>(T, Endless<List<T>>);

    [Theory]
    [InlineData(@"  \[value\] of type .*Declined\n", "", null)]
    [InlineData("Number: int", "Count: int", "no longer has the member Count")]
    [InlineData("Number: int", "Number: long", "may not hold every stored value")]
    [InlineData("Declined", "Denied", "[FormerName(\"Akka.Smr.Corpus.Tests.Unions.Denied\")]")]
    [InlineData(@"  \[value\] of type .*Declined\n", WithRefund, "Refund is no longer a case of")]
    [InlineData("System.String", "System.Guid", "System.Guid is no longer a case of")]
    public void Change_of_a_nested_union_in_the_state(string pattern, string earlier, string? remedy) =>
        AssertRemedy(remedy, Failure(Props.Create<Keeping<List<Nested?>>>(), pattern, earlier));

    [Fact]
    public void Cases_of_handwritten_generic_and_recursive_unions_are_checked()
    {
        Props[] actors =
        [
            Props.Create<Keeping<WithConstructors>>(), Props.Create<Keeping<Optional<Accepted>>>(),
            Props.Create<Keeping<Endless<Accepted>>>(), Props.Create<Keeping<Optional<List<Accepted[]>>>>(),
        ];

        Assert.All(actors, static actor => AssertRemedy("no longer has the member Count", Failure(actor, "Number: int", "Count: int")));
    }

    [Fact]
    public void Subtypes_of_a_case_are_checked() =>
        AssertRemedy("no longer has the member Count", Failure(Props.Create<Keeping<Models.Styles.Payment>>(), "Number:", "Count:"));

    [Theory]
    [InlineData("Shut", "Refund is no longer a case of")]
    [InlineData("AskSeen", null)]
    public void Removed_case_is_reported_for_a_command_but_not_for_a_query(string sibling, string? remedy) =>
        AssertRemedy(remedy, Failure(Props.Create<Clerk>(Clerk.Extra.None), $@"  \[value\] of type .*{sibling}\n", WithRefund));

    [Fact]
    public void File_of_version_2_0_0_passes_and_gains_the_cases()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "Stored.types");
        File.WriteAllText(file, """
            versions 1 1
            state json Akka.Smr.Corpus.Tests.Unions.Outcome

            type json record Akka.Smr.Corpus.Tests.Unions.Outcome, Akka.Smr.Corpus.Tests
              Value: object
            """);

        StoredTypesCheck.Of<Keeping<Outcome>>(file);

        // Version 2.0.0 skips a value that names no member, but would report a subtype or a further root.
        Assert.Equal(
            ["  Value: object", $"  [value] of type {typeof(Accepted)}", $"  [value] of type {typeof(Declined)}"],
            File.ReadLines(file).SkipWhile(static line => !line.Contains("Outcome,", StringComparison.Ordinal)).Skip(1));
        Assert.Single(File.ReadLines(file), static line => line.StartsWith("state ", StringComparison.Ordinal));
    }

    // Version 2.0.0 would report each member of that type as changed.
    [Fact]
    public void Case_of_a_library_has_no_shape()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "Stored.types");

        StoredTypesCheck.Of<Keeping<Optional<Guid>>>(file);

        Assert.Contains("  [value] of type System.Guid", File.ReadLines(file));
        Assert.Single(File.ReadLines(file), static line => line.StartsWith("type ", StringComparison.Ordinal));
    }

    [Fact]
    public void Handlers_of_the_cases_and_of_their_union_can_replace_each_other()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "Stored.types");
        StoredTypesCheck.Of<Handling<Open, Shut>>(file);

        StoredTypesCheck.Of<Handling<Request, Pay>>(file);

        AssertRemedy("Request is no longer declared", Record.Exception(() => StoredTypesCheck.Of<Handling<Open, Pay>>(file))?.Message);
        StoredTypesCheck.Of<Handling<Open, Shut, Pay>>(file);
    }

    private static void AssertRemedy(string? remedy, string? failure) =>
        Assert.True(remedy is null ? failure is null : failure?.Contains(remedy, StringComparison.Ordinal), failure ?? "It has passed.");

    private static string? Failure(Props actor, string pattern, string earlier)
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "Stored.types");
        StoredTypesCheck.Of(actor, file);
        var text = File.ReadAllText(file);
        Assert.Matches(pattern, text);
        File.WriteAllText(file, Regex.Replace(text, pattern, earlier));
        return Record.Exception(() => StoredTypesCheck.Of(actor, file))?.Message;
    }

    public class Handling<T1, T2> : StateMachineActor
        where T1 : notnull
        where T2 : notnull
    {
        public Handling()
        {
            Command<T1>(static _ => 1);
            Command<T2>(static _ => 2);
            Snapshot(static () => 0, static _ => { });
        }
    }

    public sealed class Handling<T1, T2, T3> : Handling<T1, T2>
        where T1 : notnull
        where T2 : notnull
        where T3 : notnull
    {
        public Handling() => Command<T3>(static _ => 3);
    }
}
