using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Repairs;

/// <summary>
/// Compares both kinds of repair with adding an empty member to an idle group. A turn lasts from the start of an actor system in a warm
/// process until its replica is a healthy voter with the whole state, and reports no repair in progress.
/// </summary>
internal sealed class RefillTurns(Deployment deployment)
{
    private const double MaxRatio = 1.5;
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxTurn = TimeSpan.FromMinutes(10);

    private static readonly (string Name, string? CorruptFolders)[] Kinds =
        [("adding an empty member", null), ("a repair that keeps the vote", "*-snap-*"), ("a repair with a new storage id", "*-mark-*")];

    public async Task Run(int megabytes, int runs)
    {
        var nodes = await deployment.LeaderFirst();
        await LargeState.Fill(nodes[0], megabytes);
        await Task.WhenAll((await deployment.LeaderFirst()).Select(LargeState.TakeSnapshot));

        // Round 0 warms up. The order of the turns rotates.
        List<double>[] seconds = [[], [], []];
        for (var round = 0; round <= runs; round++)
        {
            for (var turn = 0; turn < Kinds.Length; turn++)
            {
                var kind = (round + turn) % Kinds.Length;
                seconds[kind].Add(await Turn(nodes[^1], $"round {round}, {Kinds[kind].Name}", Kinds[kind].CorruptFolders));
            }
        }

        for (var kind = 1; kind < Kinds.Length; kind++)
        {
            var ratios = seconds[kind].Zip(seconds[0], static (repair, adding) => repair / adding).Skip(1).ToList();
            var (what, median) = RepairBenchmark.Summarize($"the time of {Kinds[kind].Name}, to {Kinds[0].Name}", ratios);
            Findings.AtMost(what, median, MaxRatio);
        }
    }

    private static void FlipBitInMiddleFile(string folder)
    {
        var files = Directory.GetFiles(folder);
        var middle = files.Order(StringComparer.Ordinal).OrderBy(static file => file.Length).ElementAt(files.Length / 2);
        var bytes = File.ReadAllBytes(middle);
        bytes[bytes.Length / 2] ^= 1;
        File.WriteAllBytes(middle, bytes);
    }

    private static async Task Change(NodeProcess leader, Verb verb, NodeOptions member)
    {
        if (!await leader.Ask<bool>(new NodeRequest(verb, Member: member.Name, Address: member.Address)))
            throw new InvalidOperationException($"{verb} has failed for {member.Name}.");
    }

    private async Task<double> Turn(NodeProcess member, string name, string? corruptFolders)
    {
        var leader = await deployment.WaitForLeader();
        var folder = Path.Combine(member.Options.Folder, "log");

        if ((await member.Status()).Snapshot == 0)
            await LargeState.TakeSnapshot(member);

        // A new storage id gets its first high-water mark up to a second after its first record.
        while (corruptFolders is not null && !Folders().SelectMany(Directory.GetFiles).Any())
            await Task.Delay(Poll);
        await member.Ask<bool>(new NodeRequest(Verb.Close));
        if (corruptFolders is null)
        {
            await Change(leader, Verb.RemoveMember, member.Options);
            Directory.Delete(folder, recursive: true);
        }
        else
        {
            Array.ForEach(Folders(), FlipBitInMiddleFile);
        }

        var commit = (await leader.Status()).Commit;
        var clock = Stopwatch.StartNew();
        await member.Status();
        if (corruptFolders is null)
            await Change(leader, Verb.AddMember, member.Options);
        await Deployment.WaitFor(member, status => status.IsHealthy && status.Applied >= commit);
        var serving = clock.Elapsed.TotalSeconds;
        using var timeout = new CancellationTokenSource(MaxTurn);
        while (corruptFolders is not null && await member.Storage() is not { Repairs: > 0, Repair: null })
            await Task.Delay(Poll, timeout.Token);
        await deployment.WaitForLeader();

        var total = clock.Elapsed.TotalSeconds;
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{name}: {total:0.00} s, and it serves after {serving:0.00} s"));
        return total;

        string[] Folders() => Directory.GetDirectories(Path.Combine(folder, "snapshots"), corruptFolders!);
    }
}
