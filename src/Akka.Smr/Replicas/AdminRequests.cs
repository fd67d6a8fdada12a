using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <summary>
/// Tracks pending configuration changes and leadership transfers, and replies to their requesters. This includes the transfer that a node
/// requests before it shuts down.
/// </summary>
internal sealed class AdminRequests(IReplicaIncarnation life)
{
    private const int MaxLogLines = 1000;
    private const string WhereToLook = "Check the members and the leader in the group's status to find out whether it took effect.";

    private readonly ReplicaContext _host = life.Host;
    private readonly SortedDictionary<long, IActorRef> _askers = [];
    private IActorRef? _leaver;
    private bool _awaitsSuccessor;

    /// <summary>Registers a requester for the next request to the core, and returns its correlation id.</summary>
    public long Await(IActorRef asker)
    {
        var number = life.NextNumber();
        _askers.Add(number, asker);
        return number;
    }

    public bool IsAwaited(long number) => _askers.ContainsKey(number);

    public void Transfer(TransferLeadership transfer) =>
        life.Step(Input.TransferRequested(Await(_host.Sender), transfer.To.Length == 0 ? MemberId.None : MemberNames.IdOf(transfer.To)));

    /// <summary>Redirects the sender to the leader, or reports that there is none.</summary>
    public void SendOn()
    {
        var leader = life.Leader?.Leader;
        var why = leader is null ? "The group has no leader. Make sure that a majority of its members are running and can reach each other, then try again." : "This replica is not the leader.";
        _host.Sender.Tell(new AdministrationDone(false, false, why, leader) { TryAgain = true }, _host.Me);
    }

    /// <summary>Transfers leadership to another member because this node is shutting down.</summary>
    public void HandOver()
    {
        _leaver = _host.Sender;
        life.Step(Input.TransferRequested(Await(_leaver), MemberId.None));
    }

    /// <summary>Replies to the requester with the outcome that the core reported.</summary>
    /// <param name="effect">The outcome of a change or a transfer.</param>
    /// <param name="isCorrecting">Whether the leader's own change is in progress. It ends soon, so a refused change may be retried.</param>
    public void Answer(in Effect effect, bool isCorrecting)
    {
        if (!_askers.Remove(effect.Waiter, out var asker))
            return;
        if (asker.Equals(_leaver))
        {
            // The node leaves whether or not the transfer succeeded. After a successful transfer it first waits to learn the new leader, so
            // that it can notify its proxies.
            _awaitsSuccessor = effect.Outcome == ChangeOutcome.Succeeded && life.Core.Leader == Identity.None;
            if (!_awaitsSuccessor)
                LetGo();
            return;
        }

        var leader = life.Leader?.Leader;
        var what = effect.Kind == EffectKind.TransferDone ? "The transfer" : "The change";
        var done = effect.Outcome switch
        {
            ChangeOutcome.Succeeded => new AdministrationDone(true, false, "", null),
            ChangeOutcome.Refused => new AdministrationDone(false, false, $"{what} was refused: {WhyRefused(effect)}", leader)
            {
                TryAgain = effect.Reason is RefusalReason.NotLeader or RefusalReason.TermNotCommitted or RefusalReason.MajorityUnconfirmed
                    || (effect.Reason == RefusalReason.ChangeInProgress && isCorrecting),
            },
            ChangeOutcome.Abandoned => new AdministrationDone(false, false, $"{what} was abandoned: {WhyAbandoned(effect)}", leader),
            ChangeOutcome.Unknown => new AdministrationDone(false, true, $"{what} was under way when leadership was lost. {WhereToLook}", leader),
            _ => throw new InvalidOperationException($"An unknown outcome: {effect.Outcome}."),
        };
        asker.Tell(done, _host.Me);
    }

    /// <summary>Lets a pending shutdown proceed, now that the new leader is known.</summary>
    public void SuccessorKnown()
    {
        if (_awaitsSuccessor)
            LetGo();
    }

    /// <summary>Replies to all pending requests when the incarnation ends.</summary>
    public void AnswerEverybody()
    {
        foreach (var asker in _askers.Values)
        {
            if (!asker.Equals(_leaver))
                asker.Tell(new AdministrationDone(false, true, $"The replica has stopped. {WhereToLook}", null), _host.Me);
        }

        LetGo();
        _askers.Clear();
    }

    public void DescribeLog(GetLog question)
    {
        var lines = new List<LogLine>();
        foreach (var entry in life.Core.Read(question.From, question.To, MaxLogLines).Span)
            lines.Add(new LogLine(entry.Index.Value, entry.Term.Value, entry.Kind.ToString(), entry.Hash));
        _host.Sender.Tell(new LogDescription(lines), _host.Me);
    }

    private void LetGo()
    {
        _leaver?.Tell(ReadyToLeave.Instance, _host.Me);
        _leaver = null;
        _awaitsSuccessor = false;
    }

    private string WhyRefused(in Effect effect) => effect.Reason switch
    {
        RefusalReason.NotLeader => "this replica is not the leader.",
        RefusalReason.Overloaded => "the leader is overloaded; try again.",
        RefusalReason.Transferring => "a leadership transfer is in progress; try again when it has finished.",
        RefusalReason.ChangeInProgress => "another change is under way; try again when it is done.",
        RefusalReason.TermNotCommitted => "the leader has not committed anything in its term yet; try again.",
        RefusalReason.Invalid when effect.Kind == EffectKind.TransferDone => $"the new leader must be a voter that has caught up and is not a witness; {Successors()}.",
        RefusalReason.Invalid => "a group must have one to seven voters, and its witnesses must number at most raft.max-witnesses and fewer than a quorum.",
        RefusalReason.StorageStalled => "the leader's storage is not responding; try again when another member is the leader.",
        RefusalReason.TimedOut => "it could not be confirmed in time; try again.",
        RefusalReason.MajorityUnconfirmed => "the leader has not yet heard from a majority of the remaining voters; try again.",
        RefusalReason.NoLiveMajority =>
            $"{AdministrationDone.NoLiveMajority}, so the group would stop. Voters that do not respond: {UnresponsiveVoters()}. "
            + "Start or remove them first, or set force to make the change anyway.",
        var reason => $"{reason}.",
    };

    private static string WhyAbandoned(in Effect effect) => (effect.Kind, effect.Reason) switch
    {
        (EffectKind.TransferDone, RefusalReason.TimedOut) => "no member took over in time; make sure that the target is running and up to date, then try again.",
        (EffectKind.TransferDone, _) => "the target is no longer eligible to be the leader; choose another member.",
        _ => "another change has replaced it.",
    };

    private string UnresponsiveVoters() => string.Join(
        ", ",
        (life.Core.Configuration?.Members.ToArray() ?? [])
            .Where(member => member.IsVoter && !life.Core.IsLive(member.Identity))
            .Select(MemberNames.NameOf));

    private string Successors()
    {
        var names = life.Core.Configuration?.Members.ToArray()
            .Where(member => member.Id != life.Self.Member && member is { IsIncomingVoter: true, IsWitness: false })
            .Select(MemberNames.NameOf)
            .ToArray() ?? [];
        return names.Length == 0 ? "there is no other such voter: add one first" : $"choose one of {string.Join(", ", names)}";
    }
}
