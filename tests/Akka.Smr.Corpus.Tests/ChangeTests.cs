using System.Collections.Immutable;
using Akka.Actor.Setup;
using Akka.Serialization;
using Akka.Smr.Corpus.Tests.Changes;
using Akka.Smr.Corpus.Tests.Rollouts;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;
using Xunit;

namespace Akka.Smr.Corpus.Tests;

/// <summary>Deploys all rows in the namespace <c>Changes</c> in one cluster, without a new version.</summary>
public sealed class ChangeTests
{
    private static readonly IReadOnlyList<Change> Rows = Change.AllIn(typeof(MemberChanges).Namespace!);
    private static readonly DomainModel Unreliable = OfValues("unreliable", static step => step, static _ => $"{Guid.NewGuid()}");
    private static readonly Lazy<IReadOnlyList<Deployed>> Results = new(static () => Rollout.Run([.. Rows, new(Unreliable, Unreliable)]));

    public static TheoryData<string> Names => [.. Rows.Select(static row => row.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Change_has_its_verdict_as_an_aggregate_and_as_an_actor(string name)
    {
        var failures = Results.Value.Where(one => one.Change.Name == name && one.Verdict != one.Expected)
            .Select(static one => $"{one.Name}: {one.Verdict} instead of {one.Expected}. {one.Finding}").ToList();
        Assert.True(failures is [], string.Join('\n', failures));
    }

    [Fact]
    public void Refactoring_that_passes_the_check_of_stored_types_stops_no_replica() => Assert.All(
        Rows.Where(static row => row.PassesCheck is not null),
        static row =>
        {
            using var folder = new TemporaryFolder();
            var file = Path.Combine(folder.Path, "Stored.types");
            var binder = new ChangedTypeBinder(row.Originals.ToImmutableDictionary());
            var setup = ActorSystemSetup.Create(NewtonSoftJsonSerializerSetup.Create(settings => settings.SerializationBinder = binder));
            StoredTypesCheck.Of(row.Old.Aggregate, file);

            var failure = Record.Exception(() => StoredTypesCheck.Of(row.NewAggregate ?? row.New.Aggregate, file, setup: setup));

            Assert.True(row.PassesCheck is true ? failure is null : failure is StoredTypesException, $"{row.Name}: {failure?.Message}");
            var isServed = row is { AsAggregate: < ChangeVerdict.Unreadable, AsActor: not ChangeVerdict.Stops };
            Assert.True(failure is not null || isServed, row.Name);
        });

    [Fact]
    public void Member_that_Hyperion_would_misread_stops_the_upgraded_node_without_recorded_types() => Assert.All(
        Rollout.Run([SerializerChanges.RenameInHyperionCommand], hasSnapshot: false),
        static one => Assert.True(
            one.Verdict == ChangeVerdict.Stops && one.Finding.Contains("as (Fees, Sum), but reads it as", StringComparison.Ordinal),
            $"{one.Name}: {one.Verdict}. {one.Finding}"));

    [Fact]
    public void Reply_that_differs_from_the_plain_functions_is_found_wrong() => Assert.Equal(
        [ChangeVerdict.Wrong, ChangeVerdict.Wrong],
        Results.Value.Where(static one => one.Change.Name == Unreliable.Name).Select(static one => one.Verdict));

    [Fact]
    [Trait("Category", "Quick")]
    public void Rows_have_distinct_names_and_none_expects_a_wrong_value()
    {
        Assert.Distinct(Rows.Select(static row => row.Name));
        Assert.DoesNotContain(Rows, static row => row.AsAggregate > ChangeVerdict.Stops || row.AsActor > ChangeVerdict.Stops);
    }
}
