using Akka.Smr.Aggregates.Tests.Backups;
using Akka.Smr.Retries;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Backups.CallingApplication;

namespace Akka.Smr.Aggregates.Tests.Erasures;

/// <summary>The copies that calls leave in other regions and in actors. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class CallPurgeTests
{
    private const string Secret = GuestRegion.Secret;

    [Theory]
    [InlineData(Senders)]
    [InlineData(Clerk)]
    public void Purge_of_a_target_removes_the_command_from_its_caller(string caller) => SimulatedWorld.Run(1, world =>
    {
        var application = new CallingApplication(world);
        application.Call(caller, new Send(Secret));
        Assert.Equal(["n1", "n2"], application.NodesWith(Secret));

        Assert.Empty(application.EraseAndPurge(Inboxes, "bob").Remaining);

        Assert.Empty(application.NodesWith(Secret));
    });

    [Fact]
    public void Purge_of_a_caller_removes_the_reply_from_its_target() => SimulatedWorld.Run(2, world =>
    {
        var application = new CallingApplication(world);
        application.Call(Senders, new Send($"{Secret}?"));
        Assert.Equal(["n1", "n2"], application.NodesWith(Secret));

        Assert.Empty(application.EraseAndPurge(Senders, "ann").Remaining);

        Assert.Empty(application.NodesWith(Secret));
    });

    [Fact]
    public void Purge_is_incomplete_while_a_caller_is_absent_or_keeps_an_answer() => SimulatedWorld.Run(3, world =>
    {
        var application = new CallingApplication(world, absent: $"n2 {Senders}");
        application.Call(Senders, new Send());
        application.Call(Senders, new Send($"{Secret}!"));

        var absent = application.EraseAndPurge(Inboxes, "bob", "n2");
        var kept = application.EraseAndPurge(Inboxes, "bob");

        Assert.StartsWith("The region \"senders\" may keep", Assert.Single(absent.Remaining), StringComparison.Ordinal);
        Assert.StartsWith("senders.1 keeps 1 calls to erased aggregates", Assert.Single(kept.Remaining), StringComparison.Ordinal);
    });

    [Fact]
    public void Purge_is_incomplete_while_an_actor_keeps_a_call_to_the_erased_aggregate_or_its_answer() => SimulatedWorld.Run(5, world =>
    {
        var application = new CallingApplication(world);
        application.Call(Clerk, new Send($"{Secret}!"));
        application.Call(Clerk, new Send($"{Secret},"));

        var ofOther = application.EraseAndPurge(Inboxes, "cat");
        var kept = application.EraseAndPurge(Inboxes, "bob");

        Assert.Empty(ofOther.Remaining);
        Assert.StartsWith("clerk keeps 2 calls to erased aggregates", Assert.Single(kept.Remaining), StringComparison.Ordinal);
    });

    /// <summary>Retiring the caller removes the records, which version 2.0.0 has never written.</summary>
    [Fact]
    public void Purge_reaches_a_caller_without_records_if_both_have_run_at_level_10() => SimulatedWorld.Run(4, world =>
    {
        var application = new CallingApplication(world, "akka.smr-upgrade.hold-feature-level = 10");
        application.Call(Senders, new Send(Secret));
        application.Await(application.On().RetireRegion(Senders)).ValueOrThrow();

        Assert.Empty(application.EraseAndPurge(Inboxes, "bob").Remaining);

        Assert.Empty(application.NodesWith(Secret));
    });
}
