using Akka.Smr.TestKit.Linearizability;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>All clients of a cluster and the calls that they have made.</summary>
internal sealed class ClusterClients(SimulatedWorld world, SimulatedGroup group, Predicate<object> isQueryMessage)
{
    private static readonly TimeSpan MaxThinkTime = TimeSpan.FromMilliseconds(200);

    private readonly Stack<ClusterClient> _idle = [];
    private readonly List<ClusterCall> _calls = [];
    private int _clients;
    private long _events;
    private long _generation;
    private int _sessionEpoch;
    private bool _isPaused;

    public int OpenCalls { get; private set; }

    /// <summary>All calls, in the order of their invocation.</summary>
    public IReadOnlyList<ClusterCall> Calls => _calls;

    /// <summary>Sends one call through an idle client.</summary>
    public ClusterCall Send(object message)
    {
        var client = _idle.TryPop(out var idle) ? idle : NewClient();
        return Send(client, message, () => _idle.Push(client));
    }

    /// <summary>Starts a client that keeps sending calls.</summary>
    public void Start(Func<SeededRandom, object> next)
    {
        var (client, random, generation) = (NewClient(), world.RandomOf($"client {_clients}"), _generation);
        ScheduleNext();

        void ScheduleNext() => world.After(random.Next(TimeSpan.FromMilliseconds(1), MaxThinkTime), "client", () =>
        {
            if (generation != _generation)
                return;
            if (_isPaused)
                ScheduleNext();
            else
                Send(client, next(random), ScheduleNext);
        });
    }

    /// <summary>Stops all clients from sending new calls.</summary>
    public void Stop() => _generation++;

    public void Pause() => _isPaused = true;

    /// <summary>Ends a pause during which the sessions may have expired.</summary>
    public void ResumeInNewSessions()
    {
        _isPaused = false;
        _sessionEpoch++;
    }

    private ClusterCall Send(ClusterClient client, object message, Action ended)
    {
        var isQuery = isQueryMessage(message);
        var call = new ClusterCall
        {
            Message = message,
            IsQuery = isQuery,
            Key = isQuery ? default : client.NextKey(_sessionEpoch),
            InvokedAt = ++_events,
        };
        _calls.Add(call);
        OpenCalls++;
        client.Send(call, () =>
        {
            OpenCalls--;
            if (call.Outcome == Outcome.Done)
                call.ReturnedAt = ++_events;
            ended();
        });
        return call;
    }

    private ClusterClient NewClient() => new(world, group, $"client-{++_clients}");
}
