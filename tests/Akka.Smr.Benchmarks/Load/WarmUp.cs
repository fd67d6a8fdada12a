using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>
/// Has new processes do what is going to be measured until they no longer get faster and have ceased compiling, so that no line pays for that. Speed alone
/// does not tell: it stays level, or falls, for many seconds while .NET gathers its profile.
/// </summary>
internal static class WarmUp
{
    private const int CalmSeconds = 4;
    private const double Gain = 1.03;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LittleCompiling = Second / 10;

    /// <param name="nodes">Those that get clients.</param>
    /// <param name="workload">What the clients do.</param>
    /// <param name="most">The time after which it ends all the same.</param>
    public static async Task Of(IReadOnlyList<NodeProcess> nodes, Workload workload, TimeSpan most)
    {
        await Deployment.StartLoad(nodes, workload);
        await Deployment.Samples(nodes);
        var (best, calm) = (0d, 0);
        for (var time = Second; time <= most && calm < CalmSeconds; time += Second)
        {
            await Task.Delay(Second);
            var samples = await Deployment.Samples(nodes);
            var perSecond = samples.Sum(sample => sample.PerSecond);
            calm = perSecond > best * Gain || samples.Any(sample => sample.Cost.Compiling > LittleCompiling) ? 0 : calm + 1;
            best = Math.Max(best, perSecond);
        }

        await Deployment.StopLoad(nodes);
    }
}
