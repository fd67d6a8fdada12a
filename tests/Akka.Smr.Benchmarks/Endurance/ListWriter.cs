namespace Akka.Smr.Benchmarks.Endurance;

/// <summary>Appends to one list through changing nodes, and checks every answer. It runs outside the nodes, so it survives them.</summary>
internal sealed class ListWriter(Call read, IReadOnlyList<NodeLink> nodes, RunLog log)
{
    private const int WritesPerNode = 40;

    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(1);

    private readonly ListOracle _oracle = new();
    private int _node = (int)read.Store + read.Writer;

    public StoreKind Store => read.Store;

    public string Name => read.ListName();

    public long Acknowledged { get; private set; }

    public long Rejected { get; private set; }

    public long Unknown { get; private set; }

    public TimeSpan LastAcknowledged { get; private set; }

    public TimeSpan LongestGap { get; private set; }

    public string LastFailure { get; private set; } = "";

    private bool HasKeys => Store is StoreKind.KeyedActor or StoreKind.Transaction;

    public async Task Run(TimeSpan interval, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(interval);
        while (!stop.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            var value = _oracle.NextValue();
            await Append(value);
            if (value % WritesPerNode == 0)
                await Read();
        }
    }

    /// <summary>Reads all that the store has of the list, through the next node. Returns false if it was not available.</summary>
    public async Task<bool> Read()
    {
        _node++;
        return (await Send(read)).Outcome == SmrOutcome.Done;
    }

    private async Task Append(int value)
    {
        var (call, start) = (read with { Kind = CallKind.Append, Value = value, Known = _oracle.Length }, log.Elapsed);
        var outcome = (await Send(call)).Outcome;
        if (outcome == SmrOutcome.Rejected)
        {
            _oracle.Reject(value);
            Rejected++;
            return;
        }

        // A key makes a retry safe only until it expires.
        while (HasKeys && outcome != SmrOutcome.Done && log.Elapsed - start < EnduranceNode.Retention / 3)
            outcome = (await Send(call)).Outcome;
        if (outcome != SmrOutcome.Done)
        {
            Unknown++;
            return;
        }

        if (Acknowledged++ > 0 && log.Elapsed - LastAcknowledged > LongestGap)
            LongestGap = log.Elapsed - LastAcknowledged;
        LastAcknowledged = log.Elapsed;
    }

    private async Task<CallResult> Send(Call call)
    {
        for (var skipped = 0; skipped < nodes.Count && !nodes[_node % nodes.Count].IsUp; skipped++)
            _node++;
        var node = nodes[_node % nodes.Count];
        var result = await node.Run(call);
        var violation = result.Outcome switch
        {
            SmrOutcome.Done => _oracle.Observe(result.Tail!, call.Kind == CallKind.Append ? call.Value : null),
            SmrOutcome.Failed => result.Detail,
            _ => null,
        };
        if (violation is not null)
            log.Violation($"{Name}, {call.Kind} through {node.Name}: {violation}");
        if (result.Outcome != SmrOutcome.Done)
        {
            LastFailure = result.Detail;
            _node++;
            await Task.Delay(Backoff);
        }

        return result;
    }
}
