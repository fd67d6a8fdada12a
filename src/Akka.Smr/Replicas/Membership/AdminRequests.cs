using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Tracks pending configuration changes and leadership transfers, and replies to their requesters. This includes the transfer that a node
/// requests before it shuts down.
/// </summary>
internal sealed class AdminRequests(IReplicaIncarnation incarnation) : ReplicaComponent
{
    private const int MaxLogLines = 1000;
    private const string OutcomeHint = "Check the members and the leader in the group's status to find out whether it took effect.";

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly SortedDictionary<long, IActorRef> _requesters = [];
    private readonly HashSet<long> _quorumChanges = [];

    // The requests whose change was amended. The core has forgotten them, and they get the outcome of the change in progress.
    private readonly Queue<long> _amended = new();
    private bool _isAmending;
    private IActorRef? _shutdownRequester;
    private bool _awaitsNextLeader;

    public override void Register(ComponentRoutes routes) => routes.On<GetLog>(DescribeLog);

    /// <summary>Registers a requester for the next request to the core, and returns its correlation id.</summary>
    public long Track(IActorRef requester, bool isQuorumChange = false)
    {
        var number = incarnation.NextNumber();
        _requesters.Add(number, requester);
        if (isQuorumChange)
            _quorumChanges.Add(number);
        return number;
    }

    public bool IsAwaited(long number) => _requesters.ContainsKey(number);

    /// <summary>Replaces the change that waits for its learners with an equivalent one. Its requesters keep waiting.</summary>
    /// <returns>The correlation id of the new change.</returns>
    public long Amend(MembershipIntent intent)
    {
        var number = Track(ActorRefs.Nobody);

        // The core decides a forced request within the step. It still requires a live majority for the joint configuration.
        _isAmending = true;
        incarnation.Step(Input.ChangeRequested(number, intent, force: true));
        _isAmending = false;
        return number;
    }

    /// <summary>Starts a leadership transfer. With an empty name, the core chooses the member.</summary>
    public void Transfer(string to, IActorRef requester) =>
        incarnation.Step(Input.TransferRequested(Track(requester), to.Length == 0 ? MemberId.None : MemberNames.IdOf(to)));

    /// <summary>Refuses a transfer because its target is not known to have applied its log.</summary>
    public void RefuseUnfitLeader(TransferLeadership transfer, IActorRef requester)
    {
        var why = $"The transfer was refused: {(transfer.To.Length > 0 ? $"{transfer.To} has not" : "no other voter has")} confirmed that "
            + "it is healthy and has applied its log; try again when it has caught up.";
        var leader = transfer.IsAutomatic ? null : incarnation.Leader?.Leader;
        requester.Tell(new AdministrationDone(false, false, why, leader) { IsRetryable = !transfer.IsAutomatic }, _host.Me);
    }

    /// <summary>Transfers leadership because this node is shutting down. With an empty name, the core chooses the member.</summary>
    public void TransferBeforeShutdown(IActorRef requester, string to)
    {
        _shutdownRequester = requester;
        Transfer(to, requester);
    }

    /// <summary>Replies to the requester with the outcome that the core reported.</summary>
    /// <param name="effect">The outcome of a change or a transfer.</param>
    /// <param name="isCorrecting">Whether the leader's own change is in progress. It ends soon, so a refused change may be retried.</param>
    public void Answer(in Effect effect, bool isCorrecting)
    {
        if (_isAmending && effect is { Kind: EffectKind.ChangeDone, Outcome: ChangeOutcome.Abandoned })
        {
            _amended.Enqueue(effect.Waiter);
            return;
        }

        while (effect is { Kind: EffectKind.ChangeDone, Outcome: not ChangeOutcome.Refused } && _amended.TryDequeue(out var earlier))
            Answer(earlier, effect, isCorrecting);
        Answer(effect.Waiter, effect, isCorrecting);
    }

    /// <summary>Lets a pending shutdown proceed, now that the new leader is known.</summary>
    public override void OnLeaderKnown()
    {
        if (_awaitsNextLeader)
            ConfirmShutdown();
    }

    /// <summary>Replies to all pending requests when the incarnation ends.</summary>
    public override void Stop()
    {
        foreach (var requester in _requesters.Values)
        {
            if (!requester.Equals(_shutdownRequester))
                requester.Tell(new AdministrationDone(false, true, $"The replica has stopped. {OutcomeHint}", null), _host.Me);
        }

        ConfirmShutdown();
        _requesters.Clear();
    }

    private void Answer(long number, in Effect effect, bool isCorrecting)
    {
        var isQuorumChange = _quorumChanges.Remove(number);
        if (!_requesters.Remove(number, out var requester))
            return;
        if (requester.Equals(_shutdownRequester))
        {
            // The node leaves whether or not the transfer succeeded. After a successful transfer it first waits to learn the new leader, so
            // that it can notify its proxies.
            _awaitsNextLeader = effect.Outcome == ChangeOutcome.Succeeded && incarnation.Core.Leader == Identity.None;
            if (!_awaitsNextLeader)
                ConfirmShutdown();
            return;
        }

        var leader = incarnation.Leader?.Leader;
        var what = effect.Kind == EffectKind.TransferDone ? "The transfer" : "The change";
        var done = effect.Outcome switch
        {
            ChangeOutcome.Succeeded => new AdministrationDone(true, false, "", null),
            ChangeOutcome.Refused => new(false, false, $"{what} was refused: {WhyRefused(effect, isQuorumChange)}", leader)
            {
                IsRetryable = effect.Reason is RefusalReason.NotLeader or RefusalReason.TermNotCommitted
                    || (effect.Reason == RefusalReason.ChangeInProgress && isCorrecting),
                Code = effect is { Reason: RefusalReason.NoLiveMajority, Kind: not EffectKind.TransferDone } && !isQuorumChange
                    ? ReasonCode.NoLiveMajority
                    : ReasonCode.Other,
            },
            ChangeOutcome.Abandoned => new AdministrationDone(false, false, $"{what} was abandoned: {WhyAbandoned(effect)}", leader),
            ChangeOutcome.Unknown =>
                new AdministrationDone(false, true, $"{what} was under way when leadership was lost. {OutcomeHint}", leader),
            _ => throw new InvalidOperationException($"An unknown outcome: {effect.Outcome}."),
        };
        requester.Tell(done, _host.Me);
    }

    private void DescribeLog(GetLog request)
    {
        var lines = new List<LogLine>();
        foreach (var entry in incarnation.Core.Read(request.From, request.To, MaxLogLines).Span)
            lines.Add(new LogLine(entry.Index.Value, entry.Term.Value, entry.Kind.ToString(), entry.Hash));
        _host.Sender.Tell(new LogDescription(lines), _host.Me);
    }

    private void ConfirmShutdown()
    {
        _shutdownRequester?.Tell(ReadyToLeave.Instance, _host.Me);
        _shutdownRequester = null;
        _awaitsNextLeader = false;
    }

    private string WhyRefused(in Effect effect, bool isQuorumChange) => effect.Reason switch
    {
        RefusalReason.NotLeader => "this replica is not the leader.",
        RefusalReason.Overloaded => "the leader is overloaded; try again.",
        RefusalReason.Transferring => "a leadership transfer is in progress; try again when it has finished.",
        RefusalReason.ChangeInProgress => "another change is under way; try again when it is done.",
        RefusalReason.TermNotCommitted => "the leader has not committed anything in its term yet; try again.",
        RefusalReason.Invalid when effect.Kind == EffectKind.TransferDone =>
            $"the new leader must be a voter that has caught up and is not a witness; {Candidates()}.",
        RefusalReason.Invalid =>
            "a group must have one to seven voters, and its witnesses must number at most raft.max-witnesses and fewer than a quorum.",
        RefusalReason.StorageStalled => "the leader's storage is not responding; try again when another member is the leader.",
        RefusalReason.TimedOut => "it could not be confirmed in time; try again.",
        RefusalReason.NoLiveMajority when effect.Kind == EffectKind.TransferDone =>
            $"with this commit quorum, too few voters respond to elect another leader. Start or remove {UnresponsiveVoters()} first.",
        RefusalReason.NoLiveMajority when isQuorumChange =>
            $"too few voters respond to elect a leader with that commit quorum. Start or remove {UnresponsiveVoters()} first.",
        RefusalReason.NoLiveMajority when incarnation.Core.Configuration is { HasCommitQuorum: true } =>
            "it would leave no live majority that is large enough for an election with this commit quorum. Voters that do not "
            + $"respond: {UnresponsiveVoters()}. Start or remove them first, or set force to make the change anyway.",
        RefusalReason.NoLiveMajority =>
            $"it would leave no live majority, so the group would stop. Voters that do not respond: {UnresponsiveVoters()}. "
            + "Start or remove them first, or set force to make the change anyway.",
        var reason => $"{reason}.",
    };

    private static string WhyAbandoned(in Effect effect) => (effect.Kind, effect.Reason) switch
    {
        (EffectKind.TransferDone, RefusalReason.TimedOut) =>
            "no member took over in time; make sure that the target is running and up to date, then try again.",
        (EffectKind.TransferDone, _) => "the target is no longer eligible to be the leader; choose another member.",
        _ => "another change has replaced it.",
    };

    private string UnresponsiveVoters() => string.Join(
        ", ",
        (incarnation.Core.Configuration?.Members.ToArray() ?? [])
            .Where(member => member.IsVoter && !incarnation.Core.IsLive(member.Identity))
            .Select(MemberNames.NameOf));

    private string Candidates()
    {
        var names = incarnation.Core.Configuration?.Members.ToArray()
            .Where(member => member.Id != incarnation.Self.Member && member is { IsIncomingVoter: true, IsWitness: false })
            .Select(MemberNames.NameOf)
            .ToArray() ?? [];
        return names.Length == 0 ? "there is no other such voter: add one first" : $"choose one of {string.Join(", ", names)}";
    }
}
