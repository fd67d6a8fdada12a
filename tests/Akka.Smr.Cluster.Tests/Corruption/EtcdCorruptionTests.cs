using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cluster.Tests.Corruption;

/// <summary>Gives the killed leader of three etcd members the faults of <see cref="CorruptionTests"/>, and reports the outcomes.</summary>
[Collection(TestCollections.IdleProcesses)]
public sealed class EtcdCorruptionTests(ITestOutputHelper output)
{
    private static readonly (string Name, string Pattern)[] Files = [("log", "*.wal"), ("snapshot", "*.snap"), ("database", "db")];

    private static readonly (string Name, string[] Options)[] Modes =
    [
        ("etcd", ["--snapshot-count", "30"]),
        ("etcd with its check", ["--snapshot-count", "30", "--experimental-initial-corrupt-check"]),
    ];

    [EtcdFact]
    public async Task Majority_of_etcd_keeps_the_data_of_a_corrupt_member()
    {
        foreach (var (mode, file) in Modes.SelectMany(static _ => Files, static (mode, file) => (mode, file)))
        {
            await Task.WhenAll(Damage.All.Select(async damage =>
            {
                var cell = $"{mode.Name}, {file.Name}, {damage}, killed";
                if (Cells.IsChosen(cell))
                    output.WriteLine($"{cell}: {await Run(mode.Options, file.Pattern, damage)}");
            }));
        }
    }

    private static async Task<string> Run(string[] options, string pattern, Damage damage)
    {
        await using EtcdNode first = new(), second = new(), third = new();
        EtcdNode[] nodes = [first, second, third];
        Array.ForEach(nodes, node => node.Start(nodes, options));
        var leads = await Polling.Until(
            "etcd has a leader", () => Task.WhenAll(nodes.Select(static node => node.IsLeader())), static all => all.Contains(true));
        var victim = nodes[Array.IndexOf(leads, true)];
        var other = nodes.First(node => node != victim);

        // The marker comes after the second snapshot, and further commands follow it.
        var marker = Damage.NewMarker();
        for (var i = 0; i < 70; i++)
            await victim.Put(i == 65 ? "marked" : $"key-{i}", i == 65 ? Damage.ValueWith(marker) : "value");
        await victim.CommitDatabase();

        await victim.Kill();
        damage.ApplyTo(Latest(pattern), pattern == "*.snap" ? null : marker);
        victim.Start(nodes, options);

        var read = await Polling.Until("etcd answers or exits", () => victim.Get("marked"), value => value is not null || victim.HasExited);
        var kept = await Polling.Until("the majority answers", () => other.Get("marked"), static value => value is not null);
        Assert.Equal(Damage.ValueWith(marker), kept);
        return read is null ? $"exits: {victim.Output.FirstOrDefault(IsFatal)}" : read == kept ? "recovers" : "returns a wrong value";

        string Latest(string name) => Directory.GetFiles(victim.Folder, name, SearchOption.AllDirectories).Max(StringComparer.Ordinal)!;

        static bool IsFatal(string line) => line.Contains(" C | ", StringComparison.Ordinal)
            || line.StartsWith("panic", StringComparison.Ordinal) || line.StartsWith("fatal", StringComparison.Ordinal);
    }
}
