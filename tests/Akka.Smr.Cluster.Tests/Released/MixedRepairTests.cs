using Akka.Smr.Cluster.Tests.Corruption;
using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks that a group with a member of 1.1.0, which knows no vote floor, starts no repair.</summary>
[Collection(TestCollections.IdleProcesses)]
public sealed class MixedRepairTests
{
    public static TheoryData<string> Leaders => [.. "n3,n2".Split(',').Take(Soak.Seeds(regular: 1, soak: 2))];

    [Theory]
    [MemberData(nameof(Leaders))]
    public async Task Corrupt_member_is_repaired_only_after_the_last_member_is_upgraded(string leader)
    {
        using var released = new ReleasedVersion("8417ec7c");
        await using var group = new StoreGroup();
        var (corrupt, old) = (group["n1"], group["n2"]);
        old.Program = released.Program;
        await group.Bootstrap();
        await group.MakeLeader(group[leader]);
        var markers = new Markers();
        await markers.Write(corrupt);

        await corrupt.Process.Kill();
        var chunk = Target.ByStorage["embedded"].Single(static target => target.Name == "snapshot chunk");
        chunk.Corrupt(corrupt.Folder, markers, Damage.FlippedBit);
        group.StartNode(corrupt);

        await Polling.Until("the repair waits for the upgrade", corrupt.Status, static status =>
            status?.Fault?.Contains("runs a version before 1.2.0", StringComparison.Ordinal) == true);
        await StoreGroup.Execute(old, new { op = "put", key = "meanwhile", value = "written" });

        await old.Process.Kill();
        old.Program = StoreProcess.CurrentBuild;
        group.StartNode(old);

        await Polling.Until("the member is repaired", corrupt.Status, static status =>
            status is { Healthy: true, Storage: { Repair: null, Repairs: > 0 } });
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
        await markers.Verify(corrupt);
        Assert.Equal("written", await StoreGroup.Read(corrupt, "meanwhile"));
    }
}
