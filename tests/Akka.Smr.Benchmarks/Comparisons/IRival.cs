using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>A third-party replicated log on three processes. It runs until it is disposed.</summary>
internal interface IRival : IDisposable
{
    /// <summary>The name of its rows.</summary>
    string What { get; }

    /// <summary>Measures writes.</summary>
    Task<Row> Write(Measurement measurement, Workload workload);
}
