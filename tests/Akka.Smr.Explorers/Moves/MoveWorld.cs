using System.Collections.Immutable;
using Akka.Smr.Model;
using Akka.Smr.Replicas.Moves;

namespace Akka.Smr.Explorers.Moves;

internal enum Seat : byte
{
    Spare,
    Learner,
    CaughtUp,
    Voter,
}

internal enum Life : byte
{
    Staying,
    Leaving,
    Urgent,
    Stopped,
}

internal readonly record struct ModelNode(Seat Seat, Life Life)
{
    public bool IsRunning => Life != Life.Stopped;

    public override string ToString() => $"{Seat}/{Life}";
}

/// <summary>
/// The nodes of one group, from the oldest to the newest. A change of the configuration is atomic, and needs a running majority before and
/// after it. A stopped node outside the configuration is forgotten, so a rollout never ends.
/// </summary>
internal sealed class MoveWorld(IEnumerable<ModelNode> nodes)
{
    public const int MaxNodes = 5;
    public const int Size = 3;

    private static readonly string[] Names = ["a", "b", "c", "d", "e"];

    public static MoveWorld Founded { get; } = new(Enumerable.Repeat(new ModelNode(Seat.Voter, Life.Staying), Size));

    public ImmutableArray<ModelNode> Nodes { get; } = [.. nodes.Where(static node => node.IsRunning || node.Seat != Seat.Spare)];

    public int Key => Nodes.Aggregate(1, static (key, node) => (key * 16) + ((int)node.Seat * 4) + (int)node.Life);

    public int Voters => Nodes.Count(static node => node.Seat == Seat.Voter);

    public bool HasMajority => Nodes.Count(static node => node is { Seat: Seat.Voter, IsRunning: true }) > Voters / 2;

    /// <summary>True if the group has its size, and no member is leaving or stopped. A new node then reports that it is ready.</summary>
    public bool IsComplete =>
        Voters == Size && Nodes.All(static node => node.Seat == Seat.Spare || node is { Seat: Seat.Voter, Life: Life.Staying });

    public IEnumerable<int> Where(Func<ModelNode, bool> condition) => Enumerable.Range(0, Nodes.Length).Where(i => condition(Nodes[i]));

    public MoveWorld With(int node, Life life) => new(Nodes.SetItem(node, Nodes[node] with { Life = life }));

    public MoveWorld With(int node, Seat seat) => new(Nodes.SetItem(node, Nodes[node] with { Seat = seat }));

    public MoveWorld WithNewNode() => new(Nodes.Add(new ModelNode(Seat.Spare, Life.Staying)));

    /// <summary>The leaders that the rules can tell apart.</summary>
    public IEnumerable<int> Leaders() => Where(static node => node is { Seat: Seat.Voter, IsRunning: true }).DistinctBy(i => Nodes[i].Life);

    /// <summary>Returns the contacts that are true in the long run.</summary>
    public Contact[] TrueContacts() => [.. Nodes.Select(static node => node.IsRunning ? Contact.Live : Contact.Lost)];

    /// <summary>Returns what a leader knows. A silent spare is unknown to it.</summary>
    public List<MoveNode> View(int leader, Contact[] contacts)
    {
        var view = new List<MoveNode>(Nodes.Length);
        for (var i = 0; i < Nodes.Length; i++)
        {
            var (seat, life) = Nodes[i];
            var role = seat switch { Seat.Spare => MoveRole.Spare, Seat.Voter => MoveRole.Voter, _ => MoveRole.Learner };
            var departure = life switch { Life.Leaving => DepartureStage.Waiting, Life.Urgent => DepartureStage.Urgent, _ => default };
            if (role == MoveRole.Spare && contacts[i] != Contact.Live)
                continue;
            view.Add(new MoveNode(Names[i], role)
            {
                Contact = contacts[i],
                Departure = contacts[i] == Contact.Live ? departure : default,
                HasCaughtUp = seat == Seat.CaughtUp,
                CanRemove = true,
                IsLeader = i == leader,
            });
        }

        return view;
    }

    /// <summary>Executes a leader's decision. Returns null if it waits, or if the Raft core would not commit the change.</summary>
    public MoveWorld? Step(int leader, Contact[] contacts)
    {
        if (!HasMajority || MembershipRules.Decide(View(leader, contacts), Size, isChanging: false) is not { } step)
            return null;
        var seat = step.Kind switch { MoveKind.AddLearner => Seat.Learner, MoveKind.Promote => Seat.Voter, _ => Seat.Spare };
        var node = Array.IndexOf(Names, step.Node.Name);
        var also = Array.IndexOf(Names, step.AlsoRemoved?.Name);
        var next = new MoveWorld(
            Nodes.Select((one, i) => i == node ? one with { Seat = seat } : i == also ? one with { Seat = Seat.Spare } : one));
        return next.HasMajority && (seat == Seat.Spare || Nodes[node].IsRunning) ? next : null;
    }

    public override string ToString() => string.Join(' ', Nodes);
}
