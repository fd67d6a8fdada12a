using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>
/// The competing systems of a run, all running at the same time, and the reasons why others are missing. A third-party program that fails
/// does not stop the other measurements.
/// </summary>
internal sealed class RivalSet : IDisposable
{
    private static readonly TimeSpan MeasureTimeout = TimeSpan.FromMinutes(1);

    private static readonly SortedDictionary<string, Func<string, TimeSpan, Task<IRival>>> Known = new(StringComparer.Ordinal)
    {
        ["dotnext"] = static (folder, warmUp) => RivalDeployment.Start(NodeKind.DotNext, RowNames.DotNextWrites, folder, warmUp),
        ["etcd"] = static async (folder, _) => await EtcdCluster.Start(folder),
        ["kommander"] = static (folder, warmUp) => RivalDeployment.Start(NodeKind.Kommander, RowNames.KommanderWrites, folder, warmUp),
    };

    private readonly SortedDictionary<string, IRival> _all = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _leftOut = new(StringComparer.Ordinal);

    private RivalSet()
    {
    }

    /// <summary>The names of the running systems.</summary>
    public IReadOnlyList<string> Names => [.. _all.Keys];

    /// <summary>The reason, by name, why a requested system did not start or has failed.</summary>
    public IReadOnlyDictionary<string, string> LeftOut => _leftOut;

    /// <summary>Returns the systems in <c>--rivals</c>, or all. Throws <see cref="ArgumentException"/> for an unknown name.</summary>
    public static IReadOnlyList<string> Wanted(Options options)
    {
        if (options.Text("rivals") is not { } rivals)
            return [.. Known.Keys];
        string[] names = rivals == "none" ? [] : rivals.Split(',');
        return names.FirstOrDefault(name => !Known.ContainsKey(name)) is { } unknown
            ? throw new ArgumentException(
                $"There is no rival called {unknown}: --rivals {string.Join(',', Known.Keys)}, some of them, or none.")
            : names;
    }

    /// <summary>Starts the named systems and warms each up for at most <paramref name="warmUp"/>.</summary>
    public static async Task<RivalSet> Start(string folder, IReadOnlyList<string> names, TimeSpan warmUp)
    {
        var rivals = new RivalSet();
        foreach (var name in names)
        {
            try
            {
                rivals._all.Add(name, await Known[name](folder, warmUp));
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                rivals.LeaveOut(name, failure);
            }
        }

        return rivals;
    }

    public string RowNameOf(string name) => _all[name].What;

    /// <summary>Measures the named system. If it fails, stops it and returns null.</summary>
    public async Task<Row?> Measure(string name, Func<IRival, Task<Row>> measure)
    {
        if (!_all.TryGetValue(name, out var rival))
            return null;
        try
        {
            return await measure(rival).WaitAsync(MeasureTimeout);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            LeaveOut(name, failure);
            _all.Remove(name);
            rival.Dispose();
            return null;
        }
    }

    public void Dispose()
    {
        foreach (var rival in _all.Values)
            rival.Dispose();
    }

    private void LeaveOut(string name, Exception failure)
    {
        _leftOut[name] = failure.Message;
        Console.WriteLine($"{name} is left out: {failure.Message}");
    }
}
