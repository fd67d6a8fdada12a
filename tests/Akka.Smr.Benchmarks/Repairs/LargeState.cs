using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Repairs;

/// <summary>Gives a group a large state, and stores its snapshots.</summary>
internal static class LargeState
{
    private const int SlotBytes = 64 * 1024;
    private const int SlotsAtATime = 64;
    private static readonly TimeSpan FillingTime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan FillingPause = TimeSpan.FromMilliseconds(100);

    public static async Task Fill(NodeProcess node, int megabytes)
    {
        using var timeout = new CancellationTokenSource(FillingTime);
        using var timer = new PeriodicTimer(FillingPause);
        var slots = (int)(megabytes * 1_000_000L / SlotBytes);
        for (var first = 0; first < slots; first += SlotsAtATime)
        {
            var some = new Workload(Target.Group, 1, first, Math.Min(SlotsAtATime, slots - first), SlotBytes);

            // Filling is idempotent, so it is safe to retry after an unknown outcome.
            while (!await node.Ask<bool>(new NodeRequest(Verb.Fill, some)))
            {
                if (!await timer.WaitForNextTickAsync(timeout.Token))
                    throw new TimeoutException("The state can't be filled.");
            }
        }
    }

    public static async Task TakeSnapshot(NodeProcess node)
    {
        var applied = (await node.Status()).Applied;
        await node.Ask<bool>(new NodeRequest(Verb.TakeSnapshot));
        await Deployment.WaitFor(node, status => status.Snapshot >= applied);
    }
}
