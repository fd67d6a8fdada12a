using Xunit;

namespace Akka.Smr.Explorers.Admission;

/// <summary>Bounded model checking of the admission of commands during a deployment.</summary>
public sealed class AdmissionSliceTests
{
    private static readonly StateCounts Counts = new("tests/Akka.Smr.Explorers/Admission");

    [Fact]
    public void Rolling_deployment_with_a_failover() => Counts.RequireAtLeast(
        "admission-rolling", new AdmissionModel(isKept: false, rollsBack: false).Explore(new(false, true, false), stops: 1, elections: 1));

    [Fact]
    public void Rollback_before_the_first_use() => Counts.RequireAtLeast(
        "admission-rollback", new AdmissionModel(isKept: false, rollsBack: true).Explore(new(true, true, false), stops: 2, elections: 0));

    [Fact]
    public void Property_that_the_state_keeps() => Counts.RequireAtLeast(
        "admission-kept", new AdmissionModel(isKept: true, rollsBack: true).Explore(new(true, true, false), stops: 1, elections: 0));

    [Fact]
    public void Rollout_that_replaces_an_event() => Counts.RequireAtLeast(
        "takeover-rolling", new TakeoverModel(isMutual: false).Explore(new(true, false, false), stops: 2));

    [Fact]
    public void Releases_that_object_to_each_other() => Counts.RequireAtLeast(
        "takeover-mutual", new TakeoverModel(isMutual: true).Explore(new(true, false, false), stops: 1));

    [Fact]
    [Trait("Category", "Long")]
    public void Kept_property_with_a_failover() => Counts.RequireAtLeast(
        "admission-kept-failover",
        new AdmissionModel(isKept: true, rollsBack: true).Explore(new(true, true, false), stops: 1, elections: 1));
}
