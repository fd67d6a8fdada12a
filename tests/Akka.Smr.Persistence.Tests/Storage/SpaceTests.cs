using Akka.Persistence.Journal;
using Akka.Smr.Persistence.Tests.Support;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Storage;

/// <summary>Tests that deleted data leaves the disk.</summary>
public sealed class SpaceTests
{
    private const int MiB = 1 << 20;

    [Fact]
    public async Task Deleted_events_and_replaced_and_deleted_snapshots_free_their_space()
    {
        await using var node = new SingleNode();
        using var timeout = new CancellationTokenSource(SingleNode.Timeout);
        var (actor, other) = (await node.Start("a"), await node.Start("b"));
        await other.Persist(new byte[100_000]);
        await actor.Persist([.. Enumerable.Range(0, 1000).Select(_ => new Tagged(new byte[3000], ["t"]))]);
        await actor.Persist(new byte[2 * MiB]);
        await actor.SaveSnapshot(new byte[2 * MiB]);
        await actor.SaveSnapshot(new byte[2 * MiB]);
        while (await TableBytes() < 6 * MiB)
            await Task.Delay(20, timeout.Token);

        await actor.DeleteEvents(1001);
        await actor.DeleteSnapshots();
        while (await TableBytes() > MiB)
            await Task.Delay(20, timeout.Token);
        Assert.Equal(100_000, ((byte[])Assert.Single((await node.Start("b")).Events)).Length);

        // A snapshot of the group makes the member write a checkpoint.
        async Task<long> TableBytes()
        {
            await ReplicatedJournal.Get(node.System).Client().TakeSnapshot();
            return new DirectoryInfo(Path.Combine(node.Folder, "tables")).EnumerateFiles("*", SearchOption.AllDirectories)
                .Sum(file => file.Length);
        }
    }
}
