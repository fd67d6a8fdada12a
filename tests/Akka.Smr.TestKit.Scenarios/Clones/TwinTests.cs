using Xunit;
using static Akka.Smr.TestKit.Scenarios.Clones.CloneWorld;

namespace Akka.Smr.TestKit.Scenarios.Clones;

/// <summary>Tests a second node on a copy of one member's volume. The twin s3 is a copy of p3, and lists the other real members.</summary>
[Hazard(100)]
public sealed class TwinTests
{
    private static readonly string[] TwinsList = ["p1", "p2", "s3"];

    [Fact]
    public void Twin_of_a_running_member_stops_and_every_status_names_both_addresses() => Run(1, clones =>
    {
        clones.Clone("s3");
        clones.Start(TwinsList, "s3");

        AssertNamesBoth(clones.AwaitStoppedAsCopy("s3").Fault);
        Assert.All(Production, machine => AssertNamesBoth(clones.AwaitStatus(machine, static one => one.CopyWarning != null).CopyWarning));
        Assert.False(clones.TryWrite("s3", 100));
        clones.Write("p3", 4);
        clones.AssertGroupOf(Production);
    });

    [Fact]
    public void Twin_that_cannot_reach_the_original_is_refused_by_the_members_that_can() => Run(2, clones =>
    {
        clones.Clone("s3");
        clones.Partition("s3", "p3");
        clones.Start(TwinsList, "s3");

        AssertNamesBoth(clones.AwaitStoppedAsCopy("s3").Fault);
        clones.Write("p3", 4);
        clones.World.RunFor(Settling);
        clones.AssertGroupOf(Production);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Refused_twin_forms_no_majority_when_the_original_stops_or_is_partitioned(bool stops) => Run(3, clones =>
    {
        StartRefusedTwin(clones);

        if (stops)
            clones.Kill("p1", "p3");
        else
            clones.World.Network.Across(["p1", "p3"], ["p2", "s3"]).Partition();
        clones.World.RunFor(Settling);

        Assert.False(clones.TryWrite("p2", 100));
        Assert.Equal(ReplicaFault.CopiedStorage, clones.Status("s3").FaultKind);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Refused_twin_stays_refused_when_it_restarts_while_the_original_is_down(bool reachesOriginal) => Run(6, clones =>
    {
        if (!reachesOriginal)
            clones.Partition("s3", "p3");
        StartRefusedTwin(clones);

        AssertRefusedAfterRestart(clones);
    });

    [Fact]
    public void Refused_twin_stays_refused_at_yet_another_address() => Run(9, clones =>
    {
        StartRefusedTwin(clones);
        clones.Kill("p3", "s3");

        clones.World["s3"].Disk.CloneOnto(clones.World["t3"].Disk);
        clones.Start(["p1", "p2", "t3"], "t3");

        Assert.Contains("refused at an earlier start", clones.AwaitStoppedAsCopy("t3").Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Refusal_in_a_shared_database_does_not_apply_to_the_original() => Run(10, clones =>
    {
        StartRefusedTwin(clones);
        clones.Kill("p3", "s3");
        clones.World["s3"].Disk.CloneOnto(clones.World["p3"].Disk);
        clones.Start(Production, "p3");
        clones.Write("p3", 4);

        clones.Clone("t3");
        clones.Start(["p1", "p2", "t3"], "t3");
        clones.AwaitStoppedAsCopy("t3");
        clones.World.RunFor(TimeSpan.FromSeconds(1));

        clones.AssertGroupOf(Production);
    });

    [Fact]
    public void Refusal_is_stored_once_the_disk_has_space_again() => Run(7, clones =>
    {
        clones.Clone("s3");
        var cut = clones.Partition("s3", Production);
        clones.Start(TwinsList, "s3");
        clones.World.RunFor(Settling);
        clones.World["s3"].Disk.Fill();
        cut.Heal();
        clones.AwaitStoppedAsCopy("s3");
        clones.World.RunFor(TimeSpan.FromSeconds(1));

        clones.World["s3"].Disk.Free();
        clones.World.RunFor(Settling);

        AssertRefusedAfterRestart(clones);
    });

    [Fact]
    public void Refusal_does_not_apply_to_a_log_that_the_original_has_continued() => Run(8, clones =>
    {
        StartRefusedTwin(clones);
        clones.Write("p3", 4);
        clones.World.RunFor(TimeSpan.FromSeconds(2));
        clones.Kill("p3", "s3");

        // As in a shared database, the disk then has both the refusal and the latest records.
        clones.Clone("s3");
        clones.Start(TwinsList, "s3");

        clones.AwaitMember("p1", "s3");
        Assert.Equal([1, 2, 3, 4], clones.Read("s3"));
    });

    [Fact]
    public void Original_that_restarts_after_the_group_has_followed_its_copy_stops() => Run(4, clones =>
    {
        clones.Kill("p3");
        clones.Clone("s3");
        clones.Start(TwinsList, "s3");
        clones.AwaitMember("p1", "s3");
        clones.Write("s3", 4);

        clones.Start(Production, "p3");

        AssertNamesBoth(clones.AwaitStoppedAsCopy("p3").Fault);
        clones.World.RunFor(Settling);
        clones.AssertGroupOf(TwinsList);

        // Its storage lacks what the copy has acknowledged, so it must not return while the copy is down either.
        clones.Kill("p3", "s3");
        clones.Start(Production, "p3");
        Assert.Contains("refused at an earlier start", clones.AwaitStoppedAsCopy("p3").Fault, StringComparison.Ordinal);
        clones.World.RunFor(Settling);
        Assert.Contains(clones.Status("p1").Members, static member => member.Address == AddressOf("s3"));
    });

    [Fact]
    public void Original_that_was_partitioned_while_the_group_followed_its_copy_stops_even_if_the_copy_is_down() => Run(5, clones =>
    {
        clones.Until(() => clones["p1"].TransferLeadership("n1"), static result => result.IsDone);
        clones.World.RunFor(TimeSpan.FromSeconds(2));
        var cut = clones.Partition("p3", TwinsList);
        clones.Clone("s3");
        clones.Start(TwinsList, "s3");
        clones.AwaitMember("p1", "s3");
        clones.Write("s3", 4);
        clones.Kill("s3");

        cut.Heal();

        AssertNamesBoth(clones.AwaitStoppedAsCopy("p3").Fault);
        Assert.Equal([1, 2, 3, 4], clones.Read("p1"));
    });

    /// <summary>Starts s3 as a twin, and lets it store its refusal.</summary>
    private static void StartRefusedTwin(CloneWorld clones)
    {
        clones.Clone("s3");
        clones.Start(TwinsList, "s3");
        clones.AwaitStoppedAsCopy("s3");
        clones.World.RunFor(TimeSpan.FromSeconds(1));
    }

    private static void AssertRefusedAfterRestart(CloneWorld clones)
    {
        clones.Kill("p3", "s3");
        clones.Start(TwinsList, "s3");
        clones.World.RunFor(Settling);

        var status = clones.Status("s3");
        Assert.Equal(ReplicaFault.CopiedStorage, status.FaultKind);
        AssertNamesBoth(status.Fault);
        clones.Start(Production, "p3");
        clones.Write("p3", 4);
        clones.AssertGroupOf(Production);
    }

    private static void AssertNamesBoth(string? text)
    {
        Assert.Contains(AddressOf("p3"), text, StringComparison.Ordinal);
        Assert.Contains(AddressOf("s3"), text, StringComparison.Ordinal);
    }
}
