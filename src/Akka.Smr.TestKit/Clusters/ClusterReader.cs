using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// Reads the events that the state machine publishes, like a projection outside the cluster: through any running node, starting after the
/// last event that it has. Records everything that it receives.
/// </summary>
internal sealed class ClusterReader(SimulatedWorld world, SimulatedGroup group, string name)
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxPollDelay = TimeSpan.FromMilliseconds(200);

    private readonly SeededRandom _random = world.RandomOf(name);
    private readonly List<(long Sequence, byte[]? Event)> _read = [];
    private long _attempt;

    public string Name => name;

    /// <summary>
    /// The received events, in order. Where events were no longer retained, the last skipped sequence number appears with null bytes.
    /// </summary>
    public IReadOnlyList<(long Sequence, byte[]? Event)> Read => _read;

    /// <summary>The sequence number of the last event received or skipped.</summary>
    public long Last { get; private set; }

    /// <summary>Keeps reading indefinitely.</summary>
    public void Poll()
    {
        var running = group.Members.Where(node => world[node].State == NodeState.Running).ToList();

        // If the contacted node dies, no reply arrives.
        var attempt = PollAfter(running.Count > 0 ? AttemptTimeout : MaxPollDelay);
        if (running.Count > 0)
            group[_random.Pick(running)].Tell(new EventsRequest(Last, new CallbackCompletion(OnResult)), ActorRefs.NoSender);

        void OnResult(SmrResult<object?> result)
        {
            if (attempt != _attempt)
                return;
            if (result.Value is EventsPage page)
                RecordPage(page);
            PollAfter(_random.Next(TimeSpan.FromMilliseconds(1), MaxPollDelay));
        }

    }

    /// <summary>Schedules the next read, which is skipped if another one has been scheduled by then.</summary>
    private long PollAfter(TimeSpan rest)
    {
        var attempt = ++_attempt;
        world.After(rest, "reader", () =>
        {
            if (attempt == _attempt)
                Poll();
        });
        return attempt;
    }

    private void RecordPage(EventsPage page)
    {
        // This reader's position is always valid. A refusal is recorded as a step backwards, which the feed checker reports.
        if (page.Kind is EventsAnswer.Trimmed or EventsAnswer.BeyondEnd)
        {
            _read.Add((Last = page.First - 1, null));
            return;
        }

        var (rest, sequence) = (page.Events, page.First);
        for (var before = rest; EventBytes.TryRead(ref rest, out _, out _); before = rest)
            _read.Add((Last = sequence++, before[..^rest.Length].ToArray()));
    }

    private sealed class CallbackCompletion(Action<SmrResult<object?>> onResult) : RequestCompletion
    {
        public override void Answer(in SmrResult<object?> result) => onResult(result);
    }
}
