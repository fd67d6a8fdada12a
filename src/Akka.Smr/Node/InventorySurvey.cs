using Akka.Actor;
using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Node;

/// <summary>To the guardian: run an <see cref="InventorySurvey"/>.</summary>
/// <param name="Nodes">The nodes to ask.</param>
/// <param name="Caller">Receives the list of the <see cref="NodeInventory"/> replies.</param>
internal sealed record SurveyInventories(IReadOnlyList<Address> Nodes, RequestCompletion Caller) : ILocalMessage;

/// <summary>Asks other nodes which groups and regions they have started. Logs a warning that names the nodes that do not answer.</summary>
internal sealed class InventorySurvey(SurveyInventories request) : TimerActor
{
    private const int Rounds = 5;

    private static readonly TimeSpan RoundInterval = TimeSpan.FromSeconds(1);

    private readonly SortedSet<int> _awaited = [.. Enumerable.Range(0, request.Nodes.Count)];
    private readonly List<NodeInventory> _inventories = [];
    private int _rounds;

    public static Props Props(SurveyInventories request) => Actor.Props.Create(() => new InventorySurvey(request));

    protected override void PreStart() => AskAwaited();

    protected override void PostStop() => request.Caller.Answer(Results.Done(_inventories, default));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ActorIdentity { MessageId: int number, Subject: { } guardian }:
                guardian.Tell(new GetInventory(number), Self);
                break;
            case ActorIdentity { MessageId: int number }:
                // The node does not run Akka.Smr.
                _awaited.Remove(number);
                break;
            case NodeInventory inventory:
                if (_awaited.Remove(inventory.Number))
                    _inventories.Add(inventory);
                break;
            case Signal.RoundEnded when _rounds < Rounds:
                AskAwaited();
                break;
            case Signal.RoundEnded:
                Context.GetLogger().Warning(
                    "A backup has asked other nodes for their groups and regions, and these have not answered within {0} s: {1}. They are "
                    + "down or unreachable, or run version 1.1.0 or earlier. The backup lacks any group or region that only they know.",
                    (Rounds * RoundInterval).TotalSeconds, string.Join(", ", _awaited.Select(number => request.Nodes[number])));
                _awaited.Clear();
                break;
            default:
                Unhandled(message);
                break;
        }

        if (_awaited.Count == 0)
            Context.Stop(Self);
    }

    private void AskAwaited()
    {
        _rounds++;
        foreach (var number in _awaited)
            Context.ActorSelection(AddressCache.SystemAt(request.Nodes[number]) / GroupPaths.Guardian).Tell(new Identify(number), Self);
        Timers.StartSingleTimer(Signal.RoundEnded, RoundInterval);
    }

    private enum Signal
    {
        RoundEnded,
    }
}
