using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Reports;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>
/// Clients of etcd's gRPC API, which share one connection to each member. Each client has one request in flight, and uses the members in
/// turn, so that the position of the leader does not matter.
/// </summary>
internal sealed class GrpcLoad(string server, IReadOnlyList<Uri> members, int bytes) : IDisposable
{
    /// <summary>Each client overwrites its own key.</summary>
    public const string Puts = "puts";

    /// <summary>Linearizable reads of ten keys.</summary>
    public const string Ranges = "ranges";

    /// <summary>Like <see cref="Puts"/>, but a request lasts until the client's watch has reported it.</summary>
    public const string Watches = "watches";

    private static readonly RangeRequest TenKeys = new() { Key = Bytes("range/"), RangeEnd = Bytes("range0") };

    private readonly GrpcChannel[] _channels = [.. members.Select(static member => GrpcChannel.ForAddress(member))];

    /// <summary>Waits for every member, and writes the keys of the range.</summary>
    public async Task Prepare()
    {
        for (var key = 0; key < 10; key++)
        {
            var (store, put) = (new KV.KVClient(_channels[key % _channels.Length]), PutOf("range/", key));
            await Polling.Until($"{server} serves", () => Succeeds(store.PutAsync(put).ResponseAsync), static isDone => isDone);
        }
    }

    public async Task<Row> Measure(string kind, int clients, TimeSpan time)
    {
        var watches = await Task.WhenAll(Enumerable.Range(0, kind == Watches ? clients : 0).Select(StartWatch));
        var sampler = new Sampler();
        try
        {
            await using var all = new TaskClients(
                new Workload(Target.Group, clients), client => RequestsOf(kind, client, watches.ElementAtOrDefault(client)), sampler);
            await Task.Delay(TimeSpan.FromSeconds(0.5));
            sampler.Take();
            await Task.Delay(time);
            var (latencies, failures, seconds, _) = sampler.Take();
            return new Row(
                $"{kind}, {server}", clients, bytes, latencies.Total / seconds, latencies.Quantile(0.5), latencies.Quantile(0.99))
            { Failures = failures, P999 = latencies.Quantile(0.999), Seconds = seconds };
        }
        finally
        {
            foreach (var watch in watches)
                watch.Dispose();
        }
    }

    public void Dispose()
    {
        foreach (var channel in _channels)
            channel.Dispose();
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private static async Task<bool> Succeeds(Task call)
    {
        try
        {
            await call;
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }

    private static async Task Observe(Task<PutResponse> put, IAsyncStreamReader<WatchResponse> watch)
    {
        var revision = (await put).Header.Revision;
        do
        {
            if (!await watch.MoveNext() || watch.Current.Canceled)
                throw new InvalidOperationException($"A watch has ended before revision {revision}.");
        }
        while (watch.Current.Events.All(change => change.Kv.ModRevision < revision));
    }

    private PutRequest PutOf(string prefix, int number) =>
        new() { Key = Bytes($"{prefix}{number}"), Value = ByteString.CopyFrom(Workload.BytesOf(number, bytes)) };

    private async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> StartWatch(int client)
    {
        var watch = new Watch.WatchClient(_channels[client % _channels.Length]).Watch();
        await watch.RequestStream.WriteAsync(new WatchRequest { Create = new WatchCreateRequest { Key = PutOf("key/", client).Key } });
        await watch.ResponseStream.MoveNext();
        return watch;
    }

    private Func<Task<bool>> RequestsOf(string kind, int client, AsyncDuplexStreamingCall<WatchRequest, WatchResponse>? watch)
    {
        var (stores, put, turn) = (_channels.Select(static channel => new KV.KVClient(channel)).ToArray(), PutOf("key/", client), client);
        return () =>
        {
            var store = stores[turn++ % stores.Length];
            return Succeeds(kind switch
            {
                Ranges => store.RangeAsync(TenKeys).ResponseAsync,
                Watches => Observe(store.PutAsync(put).ResponseAsync, watch!.ResponseStream),
                _ => store.PutAsync(put).ResponseAsync,
            });
        };
    }
}
