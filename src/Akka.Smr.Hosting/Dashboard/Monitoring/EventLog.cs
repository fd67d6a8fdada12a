using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.Observability;

namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>Keeps descriptions of the recent events of a node's replicas.</summary>
internal sealed class EventLog(TimeProvider time)
{
    private const int MaxEventsPerGroup = 50;

    private readonly Dictionary<string, LinkedList<EventView>> _events = new(StringComparer.Ordinal);

    /// <summary>Subscribes to the event stream until the returned actor is stopped.</summary>
    public IActorRef Subscribe(ActorSystem system)
    {
        var listener = system.ActorOf(Props.Create(() => new Listener(this)));
        system.EventStream.Subscribe(listener, typeof(SmrEvent));
        return listener;
    }

    /// <summary>Returns a group's events, latest first.</summary>
    public IReadOnlyList<EventView> Of(string group)
    {
        lock (_events)
            return _events.TryGetValue(group, out var events) ? [.. events] : [];
    }

    public void Add(SmrEvent smrEvent)
    {
        var (severity, text) = Describe(smrEvent);
        lock (_events)
        {
            if (!_events.TryGetValue(smrEvent.Group, out var events))
                _events.Add(smrEvent.Group, events = []);
            if (events.First?.Value.Text == text)
                return;
            events.AddFirst(new EventView(time.GetUtcNow(), severity, Remedies.InCommands(text), WithoutQuotations(smrEvent, text)));
            if (events.Count > MaxEventsPerGroup)
                events.RemoveLast();
        }
    }

    private static (string Weight, string Text) Describe(SmrEvent smrEvent) => smrEvent switch
    {
        SmrRoleChanged { Leader: { } leader } role => ("good", $"{leader} leads in term {role.Term}."),
        SmrRoleChanged { Role: "Candidate" or "PreCandidate" } role =>
            ("plain", $"There is no leader. This node is campaigning after term {role.Term}."),
        SmrRoleChanged role => ("plain", $"No leader is known in term {role.Term}."),
        SmrReplicaFaulted fault => ("bad", fault.Detail),
        SmrReplicaRecovered => ("good", "This node's replica has recovered."),
        SmrSnapshotTaken taken =>
            ("plain", string.Create(
                null,
                $"A snapshot covers the log up to {taken.Index:N0}, in "
                + $"{(taken.Bytes < 100_000 ? $"{taken.Bytes:N0} bytes" : $"{taken.Bytes / 1e6:N1} MB")}.")),
        SmrSnapshotFailed failed => ("bad", $"The snapshot failed: {failed.Reason}"),
        SmrMembershipChanged change =>
            ("plain",
                $"Members: {string.Join(", ", change.Members.OrderBy(member => member.Name, StringComparer.Ordinal).Select(Describe))}."),
        SmrDiverged diverged =>
            ("bad", string.Create(null, $"The state of {diverged.Member} differs from the others' at {diverged.Index:N0}.")),
        _ => ("plain", smrEvent.ToString()),
    };

    private static string WithoutQuotations(SmrEvent smrEvent, string text) => smrEvent switch
    {
        SmrRoleChanged or SmrReplicaRecovered or SmrSnapshotTaken or SmrMembershipChanged or SmrDiverged => text,
        SmrReplicaFaulted fault => $"This node's replica has a fault ({fault.Kind}).",
        SmrSnapshotFailed => "The snapshot failed.",
        _ => smrEvent.GetType().Name,
    };

    private static string Describe(GroupMember member) =>
        member.Kind == MemberKinds.Voter ? member.Name : $"{member.Name} ({member.Kind})";

    private sealed class Listener(EventLog log) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is SmrEvent smrEvent)
                log.Add(smrEvent);
            else
                Unhandled(message);
        }
    }
}
