using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// Carries one operator's call: to this node's replica, or where there is none to the first that answers; from a replica that does
/// not lead to the leader that it names, and while there is none, again and again within <c>request-timeout</c>. A question is asked
/// again when nobody answers; a change is sent on only when a replica has said that it did not do it. So a change is not tried on
/// others, who may be down: where a replica names no leader, as one does that waits to be added, all are asked whether they lead.
/// </summary>
internal sealed class AdministrationCall : ReplicaCall
{
    private const int MaxHops = 4;

    // Catching a new member up may take a while.
    private static readonly TimeSpan PatienceWithChanges = TimeSpan.FromSeconds(60);

    private readonly AdministrationRequest _request;
    private readonly IReadOnlyList<string> _mayLead;
    private readonly ReplicaRefs _replicas;
    private string? _asked;
    private int _hops;
    private int _refusals;

    public AdministrationCall(AdministrationRequest request, GroupSettings settings, IReadOnlyList<string> addresses, IReadOnlyList<string> mayLead, ReplicaRefs replicas)
        : base(request.Caller, settings, addresses)
    {
        _request = request;
        _mayLead = mayLead;
        _replicas = replicas;
    }

    /// <summary>The call of a request; the first of the addresses is asked first, and the leader is sought among those that may lead.</summary>
    public static Props Props(AdministrationRequest request, GroupSettings settings, IReadOnlyList<string> addresses, IReadOnlyList<string> mayLead, ReplicaRefs replicas) =>
        Actor.Props.Create(() => new AdministrationCall(request, settings, addresses, mayLead, replicas));

    protected override void PreStart()
    {
        if (Cursor.Count == 0)
        {
            Finish(Results.Rejected(SmrRejection.NoLeader, "The address of no replica is known."));
            return;
        }

        StartDeadlines(_request.IsQuestion ? Settings.RequestTimeout : PatienceWithChanges);
        Begin();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Again:
                Begin();
                break;
            case TimedOut:
                Finish(Unanswered("No replica answered in time."));
                break;
            case StatusReport or DigestAnswer or LogDescription or BackupPart:
                Finish(Results.Done(message, default));
                break;
            case AdministrationDone done:
                OnDone(done);
                break;
            case GroupDescription description:
                OnDescribed(description);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override SmrResult<object?> Unanswered(string detail) => _request.IsQuestion
        ? Results.Rejected(SmrRejection.Unavailable, detail)
        : Results.Unknown(UnknownReason.TimedOut, $"{detail} It may have been done, and may yet be. Look at the group's status: its members, and who leads, say whether it was.");

    private void Begin()
    {
        _hops = 0;
        if (_request.IsQuestion)
            BeginAgainLater();
        AskNext();
    }

    private void BeginAgainLater() => Timers.StartSingleTimer(Again.Instance, Again.Instance, Settings.RetryInterval);

    private void OnDone(AdministrationDone done)
    {
        if (done.Succeeded)
            Finish(Results.Done(true, default));
        else if (done.IsUnknown)
            Finish(Results.Unknown(UnknownReason.LeadershipLost, done.Error));
        else if (_request.IsQuestion && ++_refusals < Cursor.Count)
            AskNext();
        else if (done.Leader is { } leader && leader != _asked && _hops++ < MaxHops && _replicas.At(leader) is not null)
            Ask(leader);
        else if (done.TryAgain && RetryTimeLeft > Settings.RetryInterval)
            AwaitLeader(isNamed: done.Leader is not null);
        else
            Finish(Results.Rejected(RejectionOf(done), done.Error));
    }

    private void AwaitLeader(bool isNamed)
    {
        BeginAgainLater();
        if (isNamed || !_request.IsForLeader)
            return;
        foreach (var address in _mayLead.Where(address => address != _asked))
            _replicas.At(address)?.Tell(new DescribeGroup(Settings.Name), Self);
    }

    /// <summary>Only the leader's own word counts, for others may name one that is gone; and only between two tries, when the change is with nobody.</summary>
    private void OnDescribed(GroupDescription description)
    {
        if (description.Leader is not { } leader || !Sender.Path.Equals(_replicas.At(leader)?.Path)
            || !Timers.IsTimerActive(Again.Instance) || _hops++ >= MaxHops)
            return;
        Timers.Cancel(Again.Instance);
        Ask(leader);
    }

    private SmrRejection RejectionOf(AdministrationDone done) => (done.TryAgain, _request.Message) switch
    {
        (true, _) => done.Leader is null ? SmrRejection.NoLeader : SmrRejection.Unavailable,
        (false, ChangeMembership or ChangeLease or ChangeSessions) => SmrRejection.InvalidChange,
        _ => SmrRejection.Unavailable,
    };

    private void AskNext()
    {
        // There is no pause between rounds.
        if (!Cursor.MoveNext())
            Cursor.MoveNext();
        Ask(Cursor.Current);
    }

    private void Ask(string address)
    {
        _asked = address;
        _replicas.At(address)?.Tell(_request.Message, Self);
    }

    private sealed record Again : ILocalMessage
    {
        public static Again Instance { get; } = new();
    }
}
