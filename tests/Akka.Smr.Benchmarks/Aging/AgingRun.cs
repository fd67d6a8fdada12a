using System.Diagnostics;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>A result, with the factor by which ten times the size may raise it; null for no limit.</summary>
internal sealed record AgingFigure(string Name, double Value, double? MaxGrowth);

/// <summary>Fills new nodes to one size, and prints each figure as soon as it is measured.</summary>
internal sealed class AgingRun(AgingCase load, AgingCluster cluster, int size, int operations)
{
    private const double Constant = 1.5, Linear = 10, MiB = 1 << 20;
    private const int FillStep = 500_000;

    private readonly List<AgingFigure> _figures = [];
    private readonly string _kind = load.HasKeys ? "keyed" : "plain";
    private readonly int _firstMeasured = load.HasReaders ? operations : size - operations;

    public async Task<List<AgingFigure>> Measure()
    {
        await Fill();
        await MeasureOperations();
        Add("live MiB", (await cluster.AskAll("collect")).Max(static node => node.HeapBytes) / MiB);
        var files = new DirectoryInfo(cluster.FolderOf(1)).GetFiles("*", SearchOption.AllDirectories);
        Add("files", files.Length);
        Add("MiB in files", files.Sum(static file => file.Exists ? file.Length : 0) / MiB);
        await RunFirstOperation();
        cluster.Kill(1);
        Add("seconds for a restart", await Time(Restart), Linear);
        if (load.HasKeys)
            Print("the oldest key got its first reply, before and after the restart");
        var backup = Path.Combine(cluster.Folder, "backup");
        Add("seconds for a backup", await Time(() => cluster.Ask("backup", backup)), Linear);
        Add("MiB in the backup", new FileInfo(backup).Length / MiB);
        File.Delete(backup);
        Add("seconds for a new member", await Time(AddMember), Linear);
        return _figures;
    }

    private static async Task<double> Time(Func<Task> step)
    {
        var start = Stopwatch.GetTimestamp();
        await step();
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private Task<AgingCounters> RunFirstOperation() => cluster.Ask(_kind, 0, 1);

    private async Task Fill()
    {
        for (var node = 1; node <= cluster.Members; node++)
            cluster.Start(node);
        if (load.HasReaders)
            await cluster.Ask("readers", size);
        await RunFirstOperation();
        for (var from = 1; from < _firstMeasured; from += FillStep)
        {
            var to = Math.Min(from + FillStep, _firstMeasured);
            Print($"{to:N0} operations, {(to - from) / await Time(() => cluster.Ask(_kind, from, to)):N0} a second");
        }
    }

    private async Task MeasureOperations()
    {
        var before = await cluster.AskAll("count");
        var seconds = await Time(() => cluster.Ask(_kind, _firstMeasured, _firstMeasured + operations));
        var after = await cluster.AskAll("count");
        Add("operations a second", operations / seconds);
        AddCost("CPU microseconds", static node => node.CpuMicroseconds);
        AddCost("allocated bytes", static node => node.AllocatedBytes);
        AddCost("written bytes", static node => node.WrittenBytes);
        if (!load.HasKeys)
            return;

        // The first round compiles the code for commands without keys.
        await cluster.Ask("plain", 0, Math.Min(operations, FillStep / 10));
        Add("share of the rate without keys", await Time(() => cluster.Ask("plain", 0, operations)) / seconds);

        void AddCost(string name, Func<AgingCounters, double> read) =>
            Add($"{name} per operation", (after.Sum(read) - before.Sum(read)) / operations, Constant);
    }

    private async Task Restart()
    {
        cluster.Start(1);

        // The recovery of a persistent actor would time out during a long replay.
        await cluster.Ask("await", "n1");
        await RunFirstOperation();
        await cluster.Ask("await", "n1");
    }

    private async Task AddMember()
    {
        var node = cluster.Members + 1;
        cluster.Start(node);
        await cluster.AskAll("count");
        await cluster.Ask("add", $"n{node}", cluster.AddressOf(node));
        await cluster.Ask("await", $"n{node}");
    }

    private void Add(string name, double value, double? maxGrowth = null)
    {
        _figures.Add(new AgingFigure(name, value, maxGrowth));
        Print($"{name}: {value:#,0.##}");
    }

    private void Print(string text) => Console.WriteLine($"{load.Name} at {size:N0}: {text}");
}
