using Akka.Smr.Corpus.Tests.Changes;
using Akka.Smr.Corpus.Tests.Models;
using Akka.Smr.Corpus.Tests.Rollouts;
using Xunit;

namespace Akka.Smr.Corpus.Tests;

/// <summary>Runs the rows that need a feature level in a cluster that is held below it.</summary>
public sealed class HeldLevelTests
{
    private const string Hold = "akka.smr-upgrade.hold-feature-level = \"1.2.0\"";

    private static readonly Lazy<IReadOnlyList<Hosted>> Results = new(static () => CorpusCluster.Run(
        [
            Libraries.SmartEnums, Libraries.VogenGuids, Libraries.FSharpOrders, NamedInstances.EnumerationInState,
            NamedInstances.SingletonInCommands with { RepliesWithText = true }, NamedInstances.EqualMembers,
            OfValues("opaque-enumeration", static _ => NamedInstances.Side.Sell, static side => side.GetType().Name),
        ],
        Hold));

    private static readonly Lazy<IReadOnlyList<Hosted>> AtLevel8 = new(static () => CorpusCluster.Run(
        [Constructors.Private, Framework.Memory, NamedInstances.MapperConstructorAndMethod with { RepliesWithText = true }],
        "akka.smr-upgrade.hold-feature-level = \"1.3.0\""));

    [Theory]
    [InlineData("private-constructor", "needs feature level 9")]
    [InlineData("read-only-memory", "needs feature level 9")]
    [InlineData("mapped-enumeration-with-method", "the reply is [False]")]
    public void Group_at_level_8_treats_a_value_as_version_1_3_does(string name, string finding) => Assert.All(
        AtLevel8.Value.Where(one => one.Model.Name == name), one => Assert.Contains(finding, one.Finding, StringComparison.Ordinal));

    [Fact]
    public void Member_that_Hyperion_would_misread_stops_the_upgraded_node_without_recorded_types() => Assert.All(
        Rollout.Run([SerializerChanges.RenameUnderHyperion, SerializerChanges.RenameInHyperionCommand], Hold),
        static one => Assert.True(
            one.Verdict == ChangeVerdict.Stops && one.Finding.Contains("as (Fees, Sum), but reads it as", StringComparison.Ordinal),
            $"{one.Name}: {one.Verdict}. {one.Finding}"));

    [Theory]
    [InlineData("smart-enum-actor", Verdict.Refused, "needs feature level 8")]
    [InlineData("smart-enum-aggregate", Verdict.Refused, "needs feature level 8")]
    [InlineData("f-sharp-aggregate", Verdict.Refused, "needs feature level 8")]
    [InlineData("enumeration-in-state-actor", Verdict.Refused, "no snapshot")]
    [InlineData("enumeration-in-state-aggregate", Verdict.Refused, "no snapshot")]
    [InlineData("vogen-guids-actor", Verdict.Works, "")]
    [InlineData("vogen-guids-aggregate", Verdict.Works, "")]
    [InlineData("enumeration-with-equal-members-actor", Verdict.Works, "")]
    [InlineData("enumeration-with-equal-members-aggregate", Verdict.Works, "")]
    [InlineData("opaque-enumeration-actor", Verdict.Works, "")]
    [InlineData("opaque-enumeration-aggregate", Verdict.Works, "")]
    public void Held_group_stores_only_what_version_1_2_reads(string name, Verdict verdict, string finding)
    {
        var hosted = Results.Value.Single(one => one.Name == name);

        Assert.True(hosted.Verdict == verdict && hosted.Finding.Contains(finding, StringComparison.Ordinal), hosted.Finding);
    }

    [Theory]
    [InlineData("singleton-in-commands-actor")]
    [InlineData("singleton-in-commands-aggregate")]
    public void Handler_in_a_held_group_gets_a_copy_of_a_singleton_as_on_version_1_2(string name) =>
        Assert.Contains("the reply is [False]", Results.Value.Single(one => one.Name == name).Finding, StringComparison.Ordinal);
}
