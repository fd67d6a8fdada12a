using Akka.Actor;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>Generates the load of one node, one workload at a time.</summary>
internal sealed class LoadGenerator(ActorSystem system, IActorRef group) : IDisposable
{
    private static readonly TimeSpan FirstTry = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SecondTry = TimeSpan.FromMilliseconds(500);
    private readonly Dictionary<string, IActorRef> _loneLogs = [];
    private readonly RecordCounter _records = new();
    private readonly LoadMeter _meter = new();
    private IActorRef _clients = ActorRefs.Nobody;

    /// <summary>See <see cref="Workload.Groups"/>.</summary>
    public List<IActorRef> FurtherGroups { get; } = [];

    public void Start(Workload workload)
    {
        Stop();
        var targets = workload.Groups > 0 ? FurtherGroups[..workload.Groups] : [TargetOf(workload)];
        var sampler = _meter.Renew();
        _clients = system.ActorOf(Props.Create(() => new ClientPool(targets, workload, sampler)));
    }

    public void Stop()
    {
        if (!_clients.IsNobody())
            system.Stop(_clients);
        _clients = ActorRefs.Nobody;
    }

    /// <summary>Performs one write.</summary>
    public Task WriteOnce(Workload workload) => Write(workload, count: 1, FirstTry);

    /// <summary>Writes to all slots of one client concurrently, until each has replied.</summary>
    public Task ReachAll(Workload workload) => Write(workload, workload.Slots, SecondTry);

    /// <summary>Writes once to every slot of all clients, with one request in flight for each client.</summary>
    public Task ActivateAll(Workload workload) => Task.WhenAll(Enumerable.Range(0, workload.Clients).Select(async client =>
    {
        for (var slot = client * workload.Slots; slot < (client + 1) * workload.Slots; slot++)
            await WriteOnce(workload with { FirstSlot = slot, Slots = 1 });
    }));

    /// <summary>Returns the measurements since the last sample.</summary>
    public LoadSample Sample() => _meter.Take(_records.Count);

    public void Dispose() => _records.Dispose();

    /// <summary>
    /// Retries each write until it succeeds, because there may be no leader yet or the outcome may be unknown. The writes are idempotent.
    /// </summary>
    private async Task Write(Workload workload, int count, TimeSpan timeout)
    {
        var target = TargetOf(workload);
        using var requests = workload.RequestsOf(0);
        var writes = new List<Task>(count);
        while (writes.Count < count && requests.MoveNext())
            writes.Add(Write(requests.Current));
        await Task.WhenAll(writes);

        async Task Write(object request)
        {
            while (!await HasSucceeded(request))
            {
                // Retry.
            }
        }

        async Task<bool> HasSucceeded(object request)
        {
            try
            {
                return await target.Ask<object>(request, timeout) is not Status.Failure;
            }
            catch (Exception failure) when (failure is AskTimeoutException or SmrRejectedException or SmrUnknownOutcomeException)
            {
                return false;
            }
        }
    }

    private IActorRef TargetOf(Workload workload) => workload.Target switch
    {
        Target.Group => group,
        Target.PersistAsync => LoneLogOf(workload.Journal),
        Target.Echo => EchoAt(workload.EchoAt),
        _ => throw new InvalidOperationException($"Nobody is {workload.Target}."),
    };

    /// <summary>Starts the actor on first use. Until then, the node has not started its journal.</summary>
    private IActorRef LoneLogOf(string journal) => _loneLogs.TryGetValue(journal, out var log)
        ? log
        : _loneLogs[journal] = system.ActorOf(Props.Create(() => new LoneLog(journal)));

    private IActorRef EchoAt(string? address)
    {
        var provider = ((ExtendedActorSystem)system).Provider;
        return provider.ResolveActorRef(
            new RootActorPath(address is null ? provider.DefaultAddress : Address.Parse(address)) / "user" / Echo.Name);
    }
}
