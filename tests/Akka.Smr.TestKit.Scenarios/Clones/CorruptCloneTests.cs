using Akka.Smr.TestKit.Storage;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Clones.CloneWorld;

namespace Akka.Smr.TestKit.Scenarios.Clones;

/// <summary>A clone that started in isolation has the storage ids of its source, and shares the uncopied member p4 with it.</summary>
public sealed class CorruptCloneTests
{
    private static readonly string[] Source = [.. Production, "p4"];

    [Theory]
    [InlineData("s3", nameof(CorruptedPart.LastRecord), "s1")]
    [InlineData("s3", nameof(CorruptedPart.LastRecord), "p1")]
    [InlineData("s3", nameof(CorruptedPart.EarlierRecord), "p1")]
    [InlineData("p4", nameof(CorruptedPart.LastRecord), "s1")]
    [InlineData("p4", nameof(CorruptedPart.EarlierRecord), "s1")]
    public void Repair_keeps_a_clone_and_its_source_apart(string corrupt, string part, string withLaterTerm) => Run(1, clones =>
    {
        var link = StartInIsolation(clones, withLaterTerm);
        clones.World.RunFor(Settling);
        link.Heal();
        clones.World.RunFor(Settling);

        var isInSource = Source.Contains(corrupt);
        RestartCorrupt(clones, corrupt, Enum.Parse<CorruptedPart>(part));

        Assert.Equal(isInSource ? [1, 2, 3] : [1, 2, 3, 100], clones.Read(corrupt));
        clones.AssertGroupOf(Source);
        if (!isInSource && part == nameof(CorruptedPart.LastRecord))
        {
            // The shared member would follow a leader with a new storage id, which it cannot recognize as a copy.
            Assert.Contains("unlisted and silent", clones.Status(corrupt).Storage!.Repair, StringComparison.Ordinal);
            clones.Until(() => clones["s1"].RemoveMember("n4"), static removed => removed.IsDone);
        }

        clones.AwaitStatus(corrupt, static status => status is { IsHealthy: true, Storage: { Repair: null, Repairs: 1 } });
        if (isInSource)
            return;

        // Without a leader, a proxy tries every address that its replica has given it.
        clones.Kill(Staging);
        clones.Start(Staging, corrupt);
        Assert.All([101, 102], number => Assert.False(clones.TryWrite(corrupt, number)));
        Assert.Equal([1, 2, 3], clones.Read("p1"));
    });

    [Fact]
    public void Clone_that_meets_its_source_before_it_has_recorded_its_addresses_sends_no_request_there() => Run(1, clones =>
    {
        StartInIsolation(clones, withLaterTerm: "s1").Heal();
        clones.World.RunFor(Settling);

        RestartCorrupt(clones, "s3", CorruptedPart.LastRecord);

        Array.ForEach(Staging, machine => clones.TryWrite(machine, 101));
        Assert.Equal([1, 2, 3], clones.Read("p1"));
    });

    private static Links StartInIsolation(CloneWorld clones, string withLaterTerm)
    {
        clones.Start(Production, "p4");
        clones.Until(() => clones["p1"].AddLearner("n4", AddressOf("p4")), static added => added.IsDone);
        var link = clones.World.Network.Across(Source, Staging).Partition();
        clones.World.RunFor(TimeSpan.FromSeconds(2));
        clones.Clone(Staging);
        clones.Start(Staging, Staging);
        clones.Write("s1", 100);
        foreach (var leader in "212121")
            clones.Await(clones[withLaterTerm].TransferLeadership($"n{leader}"));
        return link;
    }

    private static void RestartCorrupt(CloneWorld clones, string corrupt, CorruptedPart part)
    {
        clones.Kill(corrupt);
        DiskCorruption.Inject(clones.World[corrupt].Disk, new SeededRandom(1), part);
        clones.Start(Source.Contains(corrupt) ? Production : Staging, corrupt);
        clones.World.RunFor(Settling);
    }
}
