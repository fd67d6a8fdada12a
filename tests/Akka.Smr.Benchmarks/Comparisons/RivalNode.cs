using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>A node of a third-party replicated log. Its clients write locally, so they must run on the leader.</summary>
internal abstract class RivalNode(NodeOptions options) : INode
{
    private readonly LoadMeter _meter = new();
    private TaskClients? _clients;

    protected NodeOptions Options { get; } = options;

    /// <summary>The ports of all nodes by name, including this node.</summary>
    protected IReadOnlyDictionary<string, int> Ports { get; } = options.PortsByName();

    public virtual async Task<object> Answer(NodeRequest request)
    {
        switch (request.Verb)
        {
            case Verb.Status:
                var port = await LeaderPort();
                return NodeStatus.Of(Options.Name, Ports.FirstOrDefault(node => node.Value == port).Key);
            case Verb.Start:
                await Stop();
                var workload = request.Workload!;
                _clients = new TaskClients(workload, client => RequestsOf(workload, client), _meter.Renew());
                return true;
            case Verb.Stop:
                await Stop();
                return true;
            case Verb.Sample:
                return _meter.Take(records: 0);
            case Verb.Memory:
                return MemorySample.Take();
            default:
                throw new InvalidDataException($"{request.Verb} is unknown to {GetType().Name}.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        await Leave();
        GC.SuppressFinalize(this);
    }

    /// <summary>Returns the port of the leader as known to this node, or null if there is none.</summary>
    protected abstract Task<int?> LeaderPort();

    /// <summary>Writes one command. Returns true if it was stored with this log's durability guarantee.</summary>
    protected abstract Task<bool> Write(byte[] command);

    protected abstract Task Leave();

    /// <summary>Returns a function that sends the next request of a client on this node.</summary>
    protected virtual Func<Task<bool>> RequestsOf(Workload workload, int client)
    {
        var command = Workload.BytesOf(workload.FirstSlot + client, workload.Bytes);
        return () => Write(command);
    }

    private async Task Stop()
    {
        if (_clients is not null)
            await _clients.DisposeAsync();
        _clients = null;
    }
}
