using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// Reads what the state machine publishes, as a projection outside of the cluster would: through any node that runs, behind the last event that it
/// has. It writes down all that it is given.
/// </summary>
internal sealed class ClusterReader(SimulatedWorld world, SimulatedGroup group, string name)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestRest = TimeSpan.FromMilliseconds(200);

    private readonly SeededRandom _chance = world.RandomOf(name);
    private readonly List<(long Sequence, byte[]? Event)> _read = [];
    private long _attempt;

    public string Name => name;

    /// <summary>What it was given, in order. Where it was told that events are not kept any more, the last of those stands without its bytes.</summary>
    public IReadOnlyList<(long Sequence, byte[]? Event)> Read => _read;

    /// <summary>The sequence of the last event that it has, or was told to do without.</summary>
    public long Last { get; private set; }

    /// <summary>Reads on, for ever.</summary>
    public void Go()
    {
        var running = group.Members.Where(node => world[node].State == NodeState.Running).ToList();

        // When the node dies that was asked, nobody answers.
        var attempt = Later(running.Count > 0 ? Patience : LongestRest);
        if (running.Count > 0)
            group[_chance.Pick(running)].Tell(new EventsRequest(Last, new Answered(Hear)), ActorRefs.NoSender);

        void Hear(SmrResult<object?> result)
        {
            if (attempt != _attempt)
                return;
            if (result.Value is EventsPage page)
                Take(page);
            Later(_chance.Next(TimeSpan.FromMilliseconds(1), LongestRest));
        }

    }

    /// <summary>Asks after a time, unless it has asked again by then.</summary>
    private long Later(TimeSpan rest)
    {
        var attempt = ++_attempt;
        world.After(rest, "reader", () =>
        {
            if (attempt == _attempt)
                Go();
        });
        return attempt;
    }

    private void Take(EventsPage page)
    {
        // This reader's position is always valid. A refusal of it is recorded as a step back, which the judge reports.
        if (page.Kind is EventsAnswer.Trimmed or EventsAnswer.BeyondEnd)
        {
            _read.Add((Last = page.First - 1, null));
            return;
        }

        var (rest, sequence) = (page.Events, page.First);
        for (var before = rest; EventBytes.TryRead(ref rest, out _, out _); before = rest)
            _read.Add((Last = sequence++, before[..^rest.Length].ToArray()));
    }

    private sealed class Answered(Action<SmrResult<object?>> take) : RequestCompletion
    {
        public override void Answer(in SmrResult<object?> result) => take(result);
    }
}
