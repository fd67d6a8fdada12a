using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Simulation.World;

/// <summary>
/// The network between the nodes. Each ordered pair has its own link, which delays, loses and duplicates messages. A link either reorders
/// messages or keeps their order like a connection. It can be cut in one direction.
/// </summary>
internal sealed class SimulatedNetwork
{
    private const long LatestBallot = 900 * SimulationParameters.Ms;

    private readonly Link[,] _links;
    private readonly SimulationEventQueue _events;
    private readonly bool _isFifo;

    /// <summary>Creates a network without faults.</summary>
    public SimulatedNetwork(int nodes, SimulationParameters parameters, SimulationEventQueue events, SplitMixRandom random)
    {
        _events = events;
        _isFifo = parameters.IsFifo;
        _links = new Link[nodes, nodes];
        for (var from = 0; from < nodes; from++)
        {
            for (var to = 0; to < nodes; to++)
                _links[from, to] = new Link(
                    random.Fork((ulong)((from * nodes) + to)))
                { MinDelay = parameters.MinDelay, MaxDelay = parameters.MaxDelay };
        }
    }

    /// <summary>How many messages of a thousand are lost everywhere.</summary>
    public int LossPerMille { get; set; }

    /// <summary>How many messages of a thousand come twice.</summary>
    public int DoublePerMille { get; set; }

    /// <summary>How many messages of a thousand come a second time from another group, from another epoch, or for another disk.</summary>
    public int StrayPerMille { get; set; }

    /// <summary>The number of active faults that drop vote requests and delay and duplicate votes.</summary>
    public int LateBallots { get; set; }

    /// <summary>Returns whether a message sent now from one node can reach the other.</summary>
    public bool IsOpen(int from, int to) => _links[from, to].Cuts == 0;

    /// <summary>Cuts a link in one direction, or takes one cut away again.</summary>
    public void Cut(int from, int to, int by) => _links[from, to].Cuts += by;

    /// <summary>Makes a link slower by so many ticks, or faster again.</summary>
    public void Slow(int from, int to, long by) => _links[from, to].MaxDelay += by;

    /// <summary>Sends a message of the protocol.</summary>
    public void Send(int from, int to, Envelope envelope, long now)
    {
        if (LateBallots > 0 && envelope.Body is RequestVote or RequestVoteResponse)
            SendBallot(from, to, envelope, now);
        else
            Send(SimulationEventKind.Message, from, to, envelope, now);
        if (StrayPerMille > 0 && _links[from, to].Random.Happens(StrayPerMille))
            Send(SimulationEventKind.Message, from, to, StrayCopy(envelope, _links[from, to].Random), now);
    }

    /// <summary>Sends any kind of message.</summary>
    public void Send(SimulationEventKind kind, int from, int to, object body, long now)
    {
        var link = _links[from, to];
        if (link.Cuts > 0 || link.Random.Happens(LossPerMille))
            return;
        Deliver(kind, from, to, body, now, link);
        if (link.Random.Happens(DoublePerMille))
            Deliver(kind, from, to, body, now, link);
    }

    /// <summary>Drops half of the vote requests. Responses arrive twice, usually after the election is over.</summary>
    private void SendBallot(int from, int to, Envelope envelope, long now)
    {
        var random = _links[from, to].Random;
        if (envelope.Body is RequestVote && random.Happens(500))
            return;
        var later = envelope.Body is RequestVoteResponse && random.Happens(700) ? random.Between(0, LatestBallot) : 0;
        Send(SimulationEventKind.Message, from, to, envelope, now + later);
        if (envelope.Body is RequestVoteResponse)
            Send(SimulationEventKind.Message, from, to, envelope, now + later);
    }

    /// <summary>
    /// Returns a stray copy of a message. It may have a higher term, so that a replica that accepted it would change its state.
    /// </summary>
    private static Envelope StrayCopy(Envelope envelope, SplitMixRandom random)
    {
        var copy = random.Happens(500) ? envelope with { Term = new Term(envelope.Term.Value + 1) } : envelope;
        var group = copy.Group;
        return random.Below(3) switch
        {
            0 => copy with { Group = new GroupId(new Guid(99, 1, 2, new byte[8]), group.Epoch) },
            1 => copy with { Group = new GroupId(group.Id, group.Epoch + 1) },
            _ => copy with { To = new Identity(copy.To.Member, new StorageId(copy.To.Storage.Value + 1000)) },
        };
    }

    private void Deliver(SimulationEventKind kind, int from, int to, object body, long now, Link link)
    {
        var at = now + link.Random.Between(link.MinDelay, link.MaxDelay);
        if (_isFifo)
        {
            at = Math.Max(at, link.LastArrival);
            link.LastArrival = at;
        }

        _events.Add(new SimulationEvent(at, kind, to, 0, from, body));
    }

    private sealed class Link(SplitMixRandom random)
    {
        public SplitMixRandom Random { get; } = random;

        public int Cuts { get; set; }

        public long MinDelay { get; init; }

        public long MaxDelay { get; set; }

        public long LastArrival { get; set; }
    }
}
