using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>Checks reads: linearizable ones, with a lease, with a bound, and of a past state. It judges states, not indexes.</summary>
internal static class ProbeReads
{
    /// <summary>Sends one linearizable read, in a run without forks.</summary>
    public static async Task CheckLinearizable(ProductRun run, ProbeHistory history, Host host, string group)
    {
        var least = history.Writes.Max(write => write.Group == group && write.Result is { IsDone: true } result ? result.Value : 0);
        var read = await host.Smr.Client(group).Query<int[]>(new ReadNumbers(), ReadConsistency.Linearizable).ConfigureAwait(false);
        if (!read.IsDone)
            return;
        run.Count("probe: linearizable read");
        if (read.Value!.Length < least)
            run.Fail("probe: linearizable read", $"{host} has read {read.Value.Length} numbers of {group}, instead of at least {least}.");
    }

    /// <summary>Sends one read of a weaker kind. No fork may be unjudged, and the reply is ignored if one begins meanwhile.</summary>
    public static async Task Check(ProductRun run, ProbeHistory history, SeededRandom random, Host host, string group)
    {
        var (client, query, forks) = (host.Smr.Client(group), new ReadNumbers(), run.Forks.Count);
        var writes = history.Writes.FindAll(write => write.Group == group && write is { IsLost: false, Result.IsDone: true });
        if (writes.Count == 0)
            return;
        var known = writes[Math.Max(0, writes.Count - 1 - random.Next(random.Pick([2, 30])))].Result!.Value;
        var age = TimeSpan.FromSeconds(random.Seconds(0.02, 2));
        var (kind, call, least, most) = random.Next(4) switch
        {
            0 => ("lease", client.Query<int[]>(query, ReadConsistency.Lease), LengthBefore(TimeSpan.Zero), int.MaxValue),
            1 => ("index-bounded", client.Query<int[]>(query, ReadBound.AtLeast(known.Index)), known.Value, int.MaxValue),

            // Clocks drift by up to 0.2 %.
            2 => ("age-bounded", client.Query<int[]>(query, ReadBound.NoOlderThan(age)), LengthBefore(age * 1.01), int.MaxValue),
            _ => ("past", client.Query<int[]>(query, new StateAt(known.Index)), known.Value, known.Value),
        };
        var read = await call.ConfigureAwait(false);
        if (!read.IsDone || run.Forks.Count != forks)
            return;
        run.Count($"probe: {kind} read");
        if (read.Value!.Length < least || read.Value.Length > most)
            run.Fail($"probe: {kind} read", $"{host} has read {read.Value.Length} numbers of {group}, instead of {least} to {most}.");

        int LengthBefore(TimeSpan ago) => writes.Max(
            write => write.AnsweredAt < run.World.Now - ago - TimeSpan.FromMilliseconds(1) ? write.Result!.Value.Value : 0);
    }
}
