using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks that data stored by a released version opens without loss.</summary>
[Collection(TestCollections.Systems)]
[Hazard(60)]
public sealed class StoredFolderTests
{
    /// <summary>The prefix of the stored state's digest.</summary>
    private const string State = "52a1e39c";

    [Theory]
    [InlineData("625584f")]
    public async Task Data_of_a_released_version_opens_with_state_and_sessions_and_accepts_writes(string version)
    {
        // The nodes run at addresses that differ from the stored ones.
        await using var group = new StoreGroup();
        ReleasedVersion.UnpackFolders(version, group.Folder);
        await StartAll(group);

        Assert.Equal("v-a v-b v-c 7", await Read(group, "a", "b", "c", "n"));
        await HasState(group, State);

        // Retry the first stored command of this session.
        var again = await StoreGroup.Execute(group["n2"], new { op = "put", key = "a", value = "again", session = "s1", seq = 1 });
        Assert.Equal(("2", null), (again.Field("index"), again.Result));
        await HasState(group, State);

        Assert.Equal("8", (await StoreGroup.Execute(group["n3"], new { op = "incr", key = "n" })).Result);
        await StoreGroup.Execute(group["n1"], new { op = "put", key = "a", value = "new", session = "s1", seq = 4 });
        await Task.WhenAll(group.Nodes.Select(node => node.Process.Kill()));
        await StartAll(group);

        Assert.Equal("new v-b v-c 8", await Read(group, "a", "b", "c", "n"));
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }

    private static async Task StartAll(StoreGroup group)
    {
        foreach (var node in group.Nodes)
            group.StartNode(node);
        await group.AwaitLeader(group.Nodes);
    }

    /// <summary>Reads each key on a different node.</summary>
    private static async Task<string> Read(StoreGroup group, params string[] keys) =>
        string.Join(' ', await Task.WhenAll(keys.Select((key, i) => StoreGroup.Read(group[$"n{i % 3 + 1}"], key))));

    private static async Task HasState(StoreGroup group, string digest)
    {
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
        foreach (var node in group.Nodes)
            Assert.StartsWith(digest, (await node.Get("/v1/digest")).Field("state"), StringComparison.Ordinal);
    }
}
