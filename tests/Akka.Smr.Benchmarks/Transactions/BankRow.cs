using System.Globalization;
using Akka.Smr.Benchmarks.Load;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>The results of one load on one system, over all nodes and rounds.</summary>
internal sealed class BankRow(string name)
{
    private readonly List<double> _rates = [];
    private readonly List<BankSample> _samples = [];

    public static string Head =>
        $"{"",-42}{"per second",11}{"rounds",16}{"p50 ms",9}{"p99 ms",9}{"longest",9}{"CPU us",8}{"failed",8}{"per client",14}";

    /// <summary>The median of the rounds.</summary>
    public double PerSecond => _rates.Order().ElementAt(_rates.Count / 2);

    public double MeanPerSecond => _rates.Average();

    /// <summary>The number of requests that the slowest client completed in its worst round.</summary>
    public long FewestPerClient => _samples.SelectMany(static sample => sample.PerClient).Min();

    public void Add(BankLoad load, IReadOnlyList<BankSample> nodes)
    {
        _rates.Add(nodes.Sum(static node => node.PerClient.Sum()) / load.Duration.TotalSeconds);
        _samples.AddRange(nodes);
    }

    public override string ToString()
    {
        var latencies = new Histogram();
        _samples.ForEach(sample => latencies.Add(sample.Latencies));
        var longest = _samples.Max(static sample => sample.Longest);
        var cpu = _samples.Sum(static sample => sample.Cpu.TotalMicroseconds) / Math.Max(1, latencies.Total);
        var rounds = string.Create(CultureInfo.InvariantCulture, $"{_rates.Min():N0}-{_rates.Max():N0}");
        var perClient = $"{FewestPerClient}-{_samples.SelectMany(static sample => sample.PerClient).Max()}";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{name,-42}{PerSecond,11:N0}{rounds,16}{latencies.Quantile(0.5) / 1000,9:N1}{latencies.Quantile(0.99) / 1000,9:N1}"
            + $"{longest.TotalMilliseconds,9:N0}{cpu,8:N0}{_samples.Sum(static sample => sample.FailedAttempts),8}{perClient,14}");
    }
}
