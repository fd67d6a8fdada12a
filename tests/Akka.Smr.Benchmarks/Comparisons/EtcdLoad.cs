using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>Runs clients that are spread over the etcd nodes.</summary>
internal static class EtcdLoad
{
    public static async Task<Row> Measure(EtcdCluster etcd, string name, Workload workload, Measurement measurement)
    {
        var (clients, bytes) = (workload.Clients, workload.Bytes);
        var connections = etcd.Endpoints.Select(endpoint => new EtcdClient(endpoint)).ToArray();
        var sampler = new Sampler();
        try
        {
            await using var all = new TaskClients(
                workload, client => RequestsOf(connections[client % connections.Length], client, bytes), sampler);
            await Task.Delay(measurement.WarmUp);
            sampler.Take();
            await Task.Delay(measurement.Time);
            var (latencies, failures, seconds, _) = sampler.Take();
            return new Row(
                name, clients, bytes, latencies.Total / seconds, latencies.Quantile(0.5), latencies.Quantile(0.99))
            { Failures = failures, P999 = latencies.Quantile(0.999), Offered = workload.Offered, Seconds = seconds };
        }
        finally
        {
            foreach (var connection in connections)
                connection.Dispose();
        }
    }

    private static Func<Task<bool>> RequestsOf(EtcdClient etcd, int client, int bytes)
    {
        var key = string.Create(CultureInfo.InvariantCulture, $"key-{client}");
        var put = EtcdClient.Putting(key, Workload.BytesOf(client, bytes));
        return async () =>
        {
            try
            {
                await etcd.Put(put);
                return true;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        };
    }
}
