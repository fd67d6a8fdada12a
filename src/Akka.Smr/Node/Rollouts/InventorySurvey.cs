using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Node.Rollouts;

/// <summary>To the guardian: run an <see cref="InventorySurvey"/>.</summary>
/// <param name="Nodes">The nodes to ask.</param>
/// <param name="Members">Those that belong to a group or region. The others need not run Akka.Smr.</param>
/// <param name="Caller">Receives the <see cref="NodeInventory"/> of each address; null for a node that has not answered.</param>
internal sealed record SurveyInventories(IReadOnlyList<Address> Nodes, IReadOnlySet<Address> Members, RequestCompletion Caller)
    : ILocalMessage
{
    /// <summary>A time limit after which silent nodes cause no warning; null for that of a backup.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>True to report a member without Akka.Smr as <see cref="NodeInventory.WithoutPlugin"/>, instead of waiting for it.</summary>
    public bool ReportsMissingPlugin { get; init; }
}

/// <summary>The result of <see cref="InventorySurvey.Start"/>.</summary>
/// <param name="Replies">The reply of each node, or null if it was silent. A node that does not run Akka.Smr has no entry.</param>
internal sealed record InventoriesKnown(Dictionary<Address, NodeInventory?> Replies) : ILocalMessage, IDeadLetterSuppression;

/// <summary>Asks other nodes which groups and regions they have started. Logs a warning that names the nodes that do not answer.</summary>
internal sealed class InventorySurvey(SurveyInventories request) : Survey<int>(request.Caller, Interval, request.Timeout ?? Timeout)
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly SortedSet<int> _awaited = [.. Enumerable.Range(0, request.Nodes.Count)];
    private readonly HashSet<int> _reachable = [];
    private readonly Dictionary<Address, NodeInventory?> _inventories = [];

    protected override IEnumerable<int> Awaited => _awaited;

    public static Props Props(SurveyInventories request) => Actor.Props.Create(() => new InventorySurvey(request));

    /// <summary>Runs a survey in a child of an actor, which then receives <see cref="InventoriesKnown"/>.</summary>
    public static void Start(IActorContext actor, IReadOnlyList<Address> nodes, TimeSpan timeout) => actor.ActorOnSameDispatcher(
        Props(new SurveyInventories(nodes, new HashSet<Address>(), new ParentCompletion(actor.Self)) { Timeout = timeout }));

    protected override void Ask(int node) =>
        Context.ActorSelection(AddressCache.SystemAt(request.Nodes[node]) / GroupPaths.Guardian).Tell(new Identify(node), Self);

    protected override void OnReply(object message)
    {
        switch (message)
        {
            case ActorIdentity { MessageId: int number, Subject: { } guardian }:
                guardian.Tell(new GetInventory(number), Self);
                break;
            case ActorIdentity { MessageId: int number } when request.Members.Contains(request.Nodes[number]) && !request.ReportsMissingPlugin:
                // The node is down or starting.
                break;
            case ActorIdentity { MessageId: int number } when _reachable.Contains(number):
                // The node does not run Akka.Smr.
                if (_awaited.Remove(number) && request.Members.Contains(request.Nodes[number]))
                    _inventories[request.Nodes[number]] = NodeInventory.WithoutPlugin;
                break;
            case ActorIdentity { MessageId: int number }:
                // The local dead letters give the same answer for an unreachable node. The id's type marks the probe of its system.
                Context.ActorSelection(AddressCache.SystemAt(request.Nodes[number])).Tell(new Identify((long)number), Self);
                break;
            case ActorIdentity { MessageId: long number } probe:
                if (probe.Subject is not null && _reachable.Add((int)number))
                    Ask((int)number);
                break;
            case NodeInventory inventory:
                if (_awaited.Remove(inventory.Number))
                    _inventories[request.Nodes[inventory.Number]] = inventory;
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override object Conclude()
    {
        if (_awaited.Count > 0 && request.Timeout is null)
        {
            Context.GetLogger().Warning(
                "A backup has asked other nodes for their groups and regions, and these have not answered within {0} s: {1}. They are "
                + "down or unreachable. The backup lacks any group or region that only they know.",
                Timeout.TotalSeconds, string.Join(", ", _awaited.Select(number => request.Nodes[number])));
        }

        foreach (var number in _awaited)
            _inventories[request.Nodes[number]] = null;
        return _inventories;
    }

    private sealed class ParentCompletion(IActorRef parent) : RequestCompletion
    {
        public override void Answer(in SmrResult<object?> result)
        {
            if (result.Value is Dictionary<Address, NodeInventory?> replies)
                parent.Tell(new InventoriesKnown(replies), ActorRefs.NoSender);
        }
    }
}
