using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// Executes one admin request. It starts with this node's replica or, if there is none, with the first replica that responds. It follows
/// redirects to the leader, and retries within <c>request-timeout</c> while there is no leader. A read-only request is retried when there
/// is no reply. A change is resent only after a replica has confirmed that it did not apply it, and so is never tried blindly on replicas
/// that may be down. If a replica names no leader, for example because it is waiting to be added, all replicas are asked whether they are
/// the leader. A membership change may take long, so the call checks regularly that the leader still works on it.
/// </summary>
internal sealed class AdministrationCall : ReplicaCall
{
    private const int MaxHops = 4;
    private const int MaxChecksWithoutProgress = 2;

    // A new member may take a while to catch up.
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan MinCheckInterval = TimeSpan.FromSeconds(3);

    private readonly AdministrationRequest _request;
    private readonly ReplicaRefs _replicas;
    private AdministrationRoute _route;
    private string? _target;
    private int _hops;
    private int _refusals;
    private int _checksWithoutProgress;

    public AdministrationCall(AdministrationRequest request, GroupSettings settings, AdministrationRoute route, ReplicaRefs replicas)
        : base(request.Caller, settings, route.Addresses)
    {
        _request = request;
        _route = route;
        _replicas = replicas;
    }

    /// <summary>Creates the actor for a request. Its parent must be the proxy.</summary>
    public static Props Props(AdministrationRequest request, GroupSettings settings, AdministrationRoute route, ReplicaRefs replicas) =>
        Actor.Props.Create(() => new AdministrationCall(request, settings, route, replicas));

    protected override void PreStart()
    {
        if (Cursor.Count == 0)
        {
            Finish(Results.Rejected(SmrRejection.NoLeader, "No replica address is known."));
            return;
        }

        StartDeadlines(_request.IsReadOnly ? Settings.RequestTimeout : ChangeTimeout);
        StartAttempt();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Signal.Retry:
                // A replica may have started or moved since the last attempt.
                Context.Parent.Tell(new FindRoute(_request));
                break;
            case AdministrationRoute route:
                Follow(route);
                StartAttempt();
                break;
            case TimedOut:
                Finish(Unanswered("No replica answered in time.") with { Code = ReasonCode.NoAnswer });
                break;
            case Signal.CheckDue:
                CheckProgress();
                break;
            case StatusReport report when !_request.IsReadOnly:
                if (report.Status.IsLeader() && IsPartOf(report.Status.IntendedMembers))
                    _checksWithoutProgress = 0;
                break;
            case StatusReport or DigestAnswer or LogDescription or BackupPart or FilesPurged:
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

    protected override SmrResult<object?> Unanswered(string detail) => _request.IsReadOnly
        ? Results.Rejected(SmrRejection.Unavailable, detail)
        : Results.Unknown(
            UnknownReason.TimedOut,
            $"{detail} The change may have been applied, or may still be. "
            + $"Check the members and the leader in the group's status to find out.");

    private void Follow(AdministrationRoute route)
    {
        if (route.Addresses.Count == 0)
            return;
        if (!route.Addresses.SequenceEqual(_route.Addresses))
            Cursor = new ReplicaCursor<string>(route.Addresses);
        _route = route;
    }

    private void StartAttempt()
    {
        _hops = 0;
        if (_request.IsReadOnly)
            ScheduleRetry();
        AskNext();
    }

    private void ScheduleRetry() => Timers.StartSingleTimer(Signal.Retry, Settings.RetryInterval);

    private void ScheduleCheck() =>
        Timers.StartSingleTimer(Signal.CheckDue, Settings.RequestTimeout > MinCheckInterval ? Settings.RequestTimeout : MinCheckInterval);

    /// <summary>Ends the call if the request or its reply was lost, so that the caller can retry before the whole timeout.</summary>
    private void CheckProgress()
    {
        if (_checksWithoutProgress++ == MaxChecksWithoutProgress)
        {
            Finish(Unanswered($"The replica at {_target} has neither answered nor reported this change in progress."));
            return;
        }

        _replicas.At(_target!)?.Tell(GetStatus.Instance, Self);
        ScheduleCheck();
    }

    /// <summary>Returns true if the change in progress may include this request. Another change must not hide that it was lost.</summary>
    private bool IsPartOf(IReadOnlyList<GroupMember> intended) => intended.Count > 0 && _request.Message is ChangeMembership change
        && (intended.FirstOrDefault(member => member.Name == change.Name), change.Step) switch
        {
            (var member, MembershipStep.Remove) => member is null,
            (var member, MembershipStep.ChangePriority) => member?.Priority == change.Priority,
            (var member, MembershipStep.Promote) => (member?.WitnessVote ?? member?.Kind) is not (null or MemberKinds.Learner),
            (var member, _) => member is not null,
        };

    private void OnDone(AdministrationDone done)
    {
        if (done.Succeeded)
            Finish(Results.Done(true, default));
        else if (done.IsUnknown)
            Finish(Results.Unknown(UnknownReason.LeadershipLost, done.Error));
        else if (_request.IsReadOnly && ++_refusals < Cursor.Count)
            AskNext();
        else if (done.Leader is { } leader && leader != _target && _hops++ < MaxHops && _replicas.At(leader) is not null)
            Ask(leader);
        else if (done.IsRetryable && RetryTimeLeft > Settings.RetryInterval)
            AwaitLeader(isNamed: done.Leader is not null);
        else
            Finish(Results.Rejected(RejectionOf(done), done.Error) with { Code = done.Code });
    }

    private void AwaitLeader(bool isNamed)
    {
        ScheduleRetry();
        if (isNamed || !(_request.IsForLeader || _request.Message is ReadBackup { Step: BackupStep.Prepare }))
            return;
        foreach (var address in _route.LeaderCandidates.Where(address => address != _target))
            _replicas.At(address)?.Tell(new DescribeGroup(Settings.Name), Self);
    }

    /// <summary>
    /// Accepts only a reply from the leader itself, because other replicas may name a leader that is gone. Accepts it only between two
    /// attempts, when no replica is processing the change.
    /// </summary>
    private void OnDescribed(GroupDescription description)
    {
        if (description.Leader is not { } leader || !Sender.Path.Equals(_replicas.At(leader)?.Path)
            || !Timers.IsTimerActive(Signal.Retry) || _hops++ >= MaxHops)
            return;
        Timers.Cancel(Signal.Retry);
        Ask(leader);
    }

    private SmrRejection RejectionOf(AdministrationDone done) => (done.IsRetryable, _request.Message) switch
    {
        (true, _) => done.Leader is null ? SmrRejection.NoLeader : SmrRejection.Unavailable,
        (false, ChangeMembership or ChangeLease or ChangeCommitQuorum or ChangeSessions or AcceptResults) => SmrRejection.InvalidChange,
        _ => SmrRejection.Unavailable,
    };

    private void AskNext()
    {
        // There is no delay between rounds.
        if (!Cursor.MoveNext())
            Cursor.MoveNext();
        Ask(Cursor.Current);
    }

    private void Ask(string address)
    {
        (_target, _checksWithoutProgress) = (address, 0);
        var replica = _replicas.At(address);
        if (replica is EmptyLocalActorRef && !_request.IsReadOnly)
        {
            AwaitLocalReplica();
            return;
        }

        if (_request.Message is ChangeMembership or TransferLeadership)
            ScheduleCheck();
        replica?.Tell(_request.Message, Self);
    }

    /// <summary>No replica has received the change, so it may be sent later.</summary>
    private void AwaitLocalReplica()
    {
        Timers.Cancel(Signal.CheckDue);
        if (RetryTimeLeft > Settings.RetryInterval)
            ScheduleRetry();
        else
            Finish(Results.Rejected(SmrRejection.Unavailable, $"No replica has started at {_target}. Try again when it runs."));
    }

    private enum Signal
    {
        Retry,
        CheckDue,
    }
}
