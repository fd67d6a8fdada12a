using System.Security.Cryptography;
using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Corruption;

/// <summary>Three acknowledged values that a member needs for its next start, so that a fault at one of them hits live data.</summary>
internal sealed class Markers
{
    public const int SegmentBytes = 64 << 10;

    /// <summary>The marker in the latest snapshot or checkpoint, and in a full chunk of events.</summary>
    public string InSnapshot { get; } = Damage.NewMarker();

    /// <summary>The marker of a command after that snapshot, in a full segment.</summary>
    public string Early { get; } = Damage.NewMarker();

    /// <summary>The marker of a command in the active segment. Further commands follow it.</summary>
    public string Recent { get; } = Damage.NewMarker();

    /// <summary>Writes the values, and waits until the node has applied them.</summary>
    public async Task Write(StoreNode node)
    {
        await Put(nameof(InSnapshot), Damage.ValueWith(InSnapshot));
        for (var i = 0; i < 3; i++)
            await Put("filler", RandomNumberGenerator.GetHexString(40_000));
        await Polling.Until("the snapshot is stored", () => node.Post("/v1/admin/snapshot", ""), static answer => answer.IsDone);
        await Put(nameof(Early), Damage.ValueWith(Early));
        await Put("filler", RandomNumberGenerator.GetHexString(SegmentBytes));
        await Put(nameof(Recent), Damage.ValueWith(Recent));
        for (var i = 0; i < 3; i++)
            await Put("last", $"{i}");

        async Task Put(string key, string value)
        {
            await StoreGroup.Execute(node, new { op = "put", key, value });
            await Polling.Until($"{node.Name} has {key}", () => ReadLocally(node, key), answer => answer.Value == value);
        }
    }

    /// <summary>Checks the values in the node's own state.</summary>
    public async Task Verify(StoreNode node)
    {
        foreach (var (key, marker) in new[] { (nameof(InSnapshot), InSnapshot), (nameof(Early), Early), (nameof(Recent), Recent) })
        {
            var read = await Polling.Until($"{node.Name} reads {key}", () => ReadLocally(node, key), static answer => answer.IsDone);
            Assert.Equal(Damage.ValueWith(marker), read.Value);
        }
    }

    private static Task<StoreResponse> ReadLocally(StoreNode node, string key) => node.Get($"/v1/kv/{key}?read=local");
}
