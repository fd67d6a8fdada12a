using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Corpus.Tests.Models;
using Xunit;

namespace Akka.Smr.Corpus.Tests;

/// <summary>Runs all rows in the namespace <c>Models</c> in one cluster.</summary>
public sealed class ModelTests
{
    private static readonly IReadOnlyList<DomainModel> Models = AllIn(typeof(Records).Namespace!);
    private static readonly Lazy<IReadOnlyList<Hosted>> Results = new(static () => CorpusCluster.Run(Models));

    public static TheoryData<string> Names => [.. Models.Select(static model => model.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Model_has_its_verdict_as_an_aggregate_and_as_an_actor(string name) =>
        AssertVerdicts(Results.Value.Where(hosted => hosted.Model.Name == name));

    [Fact]
    public void Type_of_a_library_is_refused_at_its_first_use_with_the_setting_for_a_converter() => Assert.All(
        Results.Value.Where(static hosted => ConverterTests.Rows.Any(row => row.Name == hosted.Model.Name)),
        static hosted => Assert.True(
            hosted.Finding.StartsWith("After command 1: ", StringComparison.Ordinal)
            && hosted.Finding.Contains("serialization-settings.json.converters = [", StringComparison.Ordinal),
            hosted.Finding));

    [Fact]
    public void Event_handler_that_generates_an_id_is_refused_at_the_first_command() => Assert.StartsWith(
        "After command 1: SmrCommandFailedException: The handler of Credited gives another state each time",
        Results.Value.Single(static hosted => hosted.Model.Name == Handlers.GeneratedLineId.Name).Finding, StringComparison.Ordinal);

    [Fact]
    public void Handler_that_never_runs_is_refused_at_the_start_and_in_a_unit_test()
    {
        Assert.Contains("is not bootstrapped", Results.Value.Single(static hosted => hosted.Model.Name == Handlers.Shadowed.Name).Finding);
        Assert.Throws<InvalidOperationException>(static () => AggregateTest.Of(Handlers.Shadowed.Aggregate));
    }

    [Fact]
    public void Reply_that_differs_from_the_plain_functions_is_found_wrong() => Assert.All(
        CorpusCluster.Run([OfValues("random", static step => step, static _ => $"{Guid.NewGuid()}")]),
        static hosted => Assert.Equal(Verdict.Wrong, hosted.Verdict));

    [Fact]
    [Trait("Category", "Quick")]
    public void Rows_have_distinct_names() => Assert.Distinct(Models.Select(static model => model.Name));

    private static void AssertVerdicts(IEnumerable<Hosted> results)
    {
        var failures = results.Where(static hosted => hosted.Verdict != hosted.Model.Expected)
            .Select(static hosted => $"{hosted.Name}: {hosted.Verdict} instead of {hosted.Model.Expected}. {hosted.Finding}").ToList();
        Assert.True(failures is [], string.Join('\n', failures));
    }
}
