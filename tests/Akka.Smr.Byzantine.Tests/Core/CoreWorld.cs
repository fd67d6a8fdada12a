using Akka.Smr.Byzantine.Consensus;

namespace Akka.Smr.Byzantine.Tests.Core;

/// <summary>Runs the cores of one height in virtual milliseconds. Two nodes with one signer are twins.</summary>
internal sealed class CoreWorld
{
    private const int RepeatInterval = 100;
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromMilliseconds(100);

    private readonly PriorityQueue<Action, (long Time, long Order)> _events = new();
    private readonly int _validators;
    private readonly Func<int, int> _proposer;
    private long _order;

    public CoreWorld(int validators, IEnumerable<int> signers, Func<int, int> proposer)
    {
        (_validators, _proposer) = (validators, proposer);
        Nodes = [.. signers.Select(static (signer, id) => new Node(id, signer))];
        Nodes.ForEach(node => After(0, () => Restart(node)));
    }

    public List<Node> Nodes { get; }

    public long Now { get; private set; }

    /// <summary>Returns the delay of a message, or null to lose it.</summary>
    public Func<Node, Node, Message, int?> Delay { get; set; } = static (_, _, _) => 1;

    /// <summary>Returns the duration of a write, whether it lands, and whether the node crashes at its end.</summary>
    public Func<(int Duration, bool Lands, bool Crashes)> Write { get; set; } = static () => (1, true, false);

    public Action<CoreEffect>? Observe { get; set; }

    public Action<VoteRecord>? OnDurable { get; init; }

    public void After(long delay, Action action) => _events.Enqueue(action, (Now + delay, _order++));

    public bool RunUntilDecided(long deadline)
    {
        while (Now < deadline && Nodes.Exists(static node => node.Decision is null) && _events.TryDequeue(out var action, out var at))
        {
            Now = at.Time;
            action();
        }

        return Nodes.TrueForAll(static node => node.Decision is not null);
    }

    public void Step(Node node, CoreInput input)
    {
        foreach (var effect in node.Decision is null ? node.Core?.Step(input) ?? [] : [])
        {
            Observe?.Invoke(effect);
            switch (effect)
            {
                case CoreEffect.Broadcast(var message):
                    Broadcast(node, message);
                    break;
                case CoreEffect.Schedule(var timeout):
                    UnlessRestarted(node, (long)timeout.Delay(FirstTimeout).TotalMilliseconds, () => Step(node, timeout));
                    break;
                case CoreEffect.Store(var record):
                    Store(node, record);
                    break;
                case CoreEffect.Decide(var decision):
                    node.Decision = decision;
                    break;
            }
        }
    }

    private void Restart(Node node)
    {
        // A restarted proposer would create another value.
        var committee = new TestCommittee(_validators, node.Signer, _proposer, $"{node.Id} at {Now}");
        node.Core = new Tendermint(committee, committee, node.Disk);
        Step(node, new CoreInput.WorkArrived());
        RepeatLater(node);
    }

    private void Store(Node node, VoteRecord record)
    {
        var (duration, lands, crashes) = Write();
        After(duration, () =>
        {
            node.Disk = lands ? record : node.Disk;
            if (lands)
                OnDurable?.Invoke(record);
            if (crashes)
                Restart(node);
            else
                Step(node, new CoreInput.Stored());
        });
    }

    private void RepeatLater(Node node) => UnlessRestarted(node, RepeatInterval, () =>
    {
        if (node.Decision is { } decision)
            Broadcast(node, decision);
        Step(node, new CoreInput.RepeatDue());
        RepeatLater(node);
    });

    private void Broadcast(Node from, Message message)
    {
        foreach (var to in Nodes)
        {
            if (to.Signer != from.Signer && to.Decision is null && Delay(from, to, message) is { } delay)
                After(delay, () => Step(to, new CoreInput.Received(from.Signer, message)));
        }
    }

    private void UnlessRestarted(Node node, long delay, Action action)
    {
        var core = node.Core;
        After(delay, () => (node.Core == core ? action : null)?.Invoke());
    }

    internal sealed record Node(int Id, int Signer)
    {
        public Tendermint? Core { get; set; }

        public VoteRecord? Disk { get; set; }

        public Certified? Decision { get; set; }
    }
}
