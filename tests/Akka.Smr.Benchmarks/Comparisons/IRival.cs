using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>A third-party replicated log on three processes. It runs until it is disposed.</summary>
internal interface IRival : IDisposable
{
    /// <summary>Measures writes by closed-loop clients, each with one request in flight.</summary>
    Task<Row> Write(Measurement measurement, int clients, int bytes);
}
