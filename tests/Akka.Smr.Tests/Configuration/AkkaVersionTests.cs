using System.Reflection;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Node.Validation;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Tests.Remoting;
using Xunit;

namespace Akka.Smr.Tests.Configuration;

/// <summary>A node reports a release of Akka.NET with which it is less safe.</summary>
public sealed class AkkaVersionTests : RemotingTest
{
    private const string WithHyperion = """
        akka.actor {
          provider = local
          serializers.hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
        }
        """;

    [Fact]
    public async Task Referenced_release_has_every_member()
    {
        var system = Start(WithHyperion);

        Assert.Empty(AkkaInternals.Current.MissingProtections(system.Serialization));
        var guardian = (ActorCell)((ActorRefWithCell)system.Guardian).Underlying;
        await Polling.Until("the started guardian's behavior", () => AkkaInternals.Current.BehaviorOf(guardian) is not null);
        Assert.NotNull(AkkaInternals.Current.RandomGenerators());
    }

    [Fact]
    public void Referenced_packages_have_one_version()
    {
        Start(WithHyperion);

        Assert.Null(AkkaVersionCheck.MixedVersions(AppDomain.CurrentDomain.GetAssemblies().Select(static one => one.GetName())));
    }

    [Theory]
    [InlineData("_serializersById", "swapped fields")]
    [InlineData("_serializerMap", "wrong serializer")]
    [InlineData("KnownTypes", "known types")]
    [InlineData("Actor", "replicated journal", "never reads")]
    [InlineData("AssociatedWaitHandler", "never reads")]
    [InlineData("GetCurrentBehavior", "no way to join")]
    [InlineData("Phases", "last commands")]
    [InlineData("Timeout", "last commands")]
    [InlineData("DeathWatchNotification", "never returns")]
    [InlineData("ChildrenContainer", "never returns")]
    public async Task Renamed_member_causes_a_warning_for_each_protection_that_needs_it(string member, params string[] protections)
    {
        var system = Start(WithHyperion);
        var warnings = WarningsOf(system);

        AkkaVersionCheck.Log(system, new AkkaInternals(name => name == member ? "Renamed" : name));
        system.Log.Warning("The end.");

        await Polling.Until("the last warning", () => Has(warnings, "The end."));
        Assert.Equal(protections.Length + 1, warnings.Count);
        Assert.All(protections, protection => Assert.True(Has(warnings, protection)));
    }

    [Fact]
    public void Packages_of_different_releases_are_listed_except_those_with_versions_of_their_own()
    {
        string[] same = ["Akka, Version=1.5.76.0", "Akka.Remote, Version=1.5.76.0", "Akka.Persistence.Sql, Version=1.5.73.0"];

        Assert.Null(Check(same));
        Assert.Contains(
            "1.5.76 (Akka, Akka.Remote), 1.5.75 (Akka.Cluster).",
            Check([.. same, "Akka.Cluster, Version=1.5.75.0"]),
            StringComparison.Ordinal);

        static string? Check(string[] names) => AkkaVersionCheck.MixedVersions(names.Select(static name => new AssemblyName(name)));
    }
}
