using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.TestKit.Tests.StoredTypes;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>A node compares its types with those in the snapshot that it starts from.</summary>
public sealed class StartWithChangedTypesTests
{
    private const string Moved = "as (Fees, Sum), but would read it as (Sum, Fees)";

    private static readonly V1.Wallet Funded = new(Sum: 1000, Fees: 4);

    [Fact]
    public void Rename_that_moves_a_member_under_Hyperion_stops_the_replica_until_the_rollback() =>
        AssertRefused(Keeper(Funded), Keeper<V2.Wallet>(null));

    [Fact]
    public void Moved_member_of_a_nested_type_stops_the_replica() =>
        AssertRefused(Keeper(new V1.Packed<V1.Wallet[]>([Funded])), Keeper<V2.Packed<V2.Wallet[]>>(null));

    [Fact]
    public void Moved_member_of_a_row_stops_the_replica() => AssertRefused(
        Props.Create(() => new RowKeeper<int, V1.Packed<V1.Wallet>>("rows", 0, new V1.Packed<V1.Wallet>(Funded))),
        Props.Create(() => new RowKeeper<int, V2.Packed<V2.Wallet>?>("rows", 0, null)));

    [Fact]
    public void Moved_member_of_a_type_that_is_not_stored_is_a_warning()
    {
        AssertStarts(Keeper(new V1.Packed<List<V1.Wallet>>([])), Keeper<V2.Packed<List<V2.Wallet>>>(null), "Packed", Moved);
        AssertStarts(Keeper<V1.Wallet>(null), Keeper<V2.Wallet>(null), "", Moved);
    }

    [Fact]
    public void Rename_that_keeps_the_position_under_Hyperion_reads_the_same_values() =>
        AssertStarts(Keeper(new V1.InPlace(1000, 4)), Keeper<V2.InPlace>(null), "Total = 1000, Fees = 4", warning: null);

    [Fact]
    public void Removed_member_that_is_unset_everywhere_is_a_warning() =>
        AssertStarts(Keeper(new V1.RenamedSilently(0)), Keeper<V2.RenamedSilently>(null), "Balance = 0", "[FormerName(\"Sum\")]");

    [Fact]
    public void Safe_change_is_not_reported() =>
        AssertStarts(Keeper(new V1.Renamed(7)), Keeper<V2.Renamed>(null), "Balance = 7", warning: null);

    [Fact]
    public void New_member_of_a_command_is_not_reported() =>
        AssertStarts(Props.Create<Commanded<V1.Added>>(), Props.Create<Commanded<V2.Added>>(), "show", warning: null);

    [Theory]
    [InlineData(7, "")]
    [InlineData(8, "state json Größe\n")]
    public void Header_has_the_types_only_from_level_8(int level, string expected)
    {
        var header = new SnapshotHeader(default, [9]) { FeatureLevel = level, Types = "state json Größe\n" };

        var read = SnapshotHeader.Decode(header.Encode());

        Assert.Equal((expected, 9), (read.Types, Assert.Single(read.Chain)));
    }

    [Fact]
    public void Header_with_truncated_types_is_refused() => Assert.Throws<InvalidDataException>(
        () => SnapshotHeader.Decode(new SnapshotHeader(default, []) { FeatureLevel = 8, Types = "state" }.Encode().AsSpan(..^1)));

    private static Props Keeper<T>(T? value) => Props.Create(() => new Keeper<T>(value));

    private static void AssertRefused(Props first, Props second) => SimulatedWorld.Run(1, world =>
    {
        var group = Store(world, first);
        var before = Show(group);

        world["n1"].Install(overrides: null, Releases.Second);
        group.Redeploy(second, "n1");

        var status = group.AwaitStatus("n1", static status => status.FaultKind == ReplicaFault.MachineFailed);
        Assert.Contains($"{typeof(V1.Wallet)} {Moved}", status.Fault, StringComparison.Ordinal);
        Assert.Contains("Restore the members and their names", status.Fault, StringComparison.Ordinal);
        world["n1"].Install(overrides: null, ActorSystemSetup.Empty);
        group.Redeploy(first, "n1");
        Assert.Equal(before, Show(group));
    });

    private static void AssertStarts(Props first, Props second, string state, string? warning) => SimulatedWorld.Run(1, world =>
    {
        var group = Store(world, first);
        List<string> logged = [];
        world.Trace.Logged = (_, line) => logged.Add(line);

        world["n1"].Install(overrides: null, Releases.Second);
        group.Redeploy(second, "n1");

        Assert.Contains(state, Show(group), StringComparison.Ordinal);
        var reports = logged.FindAll(static line => line.Contains("types", StringComparison.Ordinal));
        if (warning is null)
            Assert.Empty(reports);
        else
            Assert.Contains(warning, Assert.Single(reports), StringComparison.Ordinal);
    });

    private static Deployment Store(SimulatedWorld world, Props first)
    {
        var group = new Deployment(world, $"akka.loglevel = WARNING\n{Releases.HyperionSettings}", members: 1);
        group.Group.Start("n1", first);
        group.Group.Ask<bool>("n1", 1, Deployment.Soon);
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.True(group.Await(group.Client("n1").TakeSnapshot()).IsDone);
        world.RunFor(TimeSpan.FromSeconds(2));
        return group;
    }

    private static string Show(Deployment group) => group.Group.Ask<string>("n1", "show", Deployment.Soon);

    private sealed class Commanded<T> : StateMachineActor
        where T : notnull
    {
        public Commanded()
        {
            Command<T>(static _ => true);
            Command<int>(static _ => true);
            Query<string>(static text => text);
            Snapshot(static () => 0, static _ => { });
        }
    }
}
