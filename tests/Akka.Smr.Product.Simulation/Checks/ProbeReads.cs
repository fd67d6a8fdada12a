using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>Checks the weaker kinds of read: with a lease, with a bound, and of a past state. It judges states, not indexes.</summary>
internal static class ProbeReads
{
    /// <summary>Sends one read. No fork may be unjudged, and the reply is ignored if one begins meanwhile.</summary>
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
