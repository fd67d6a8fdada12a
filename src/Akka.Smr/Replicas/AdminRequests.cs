using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <summary>Who waits for a change or a transfer of leadership, and what they are told. A node that is about to leave is one of them.</summary>
internal sealed class AdminRequests(IReplicaIncarnation life)
{
    private const int MaxLogLines = 1000;
    private const string WhereToLook = "Look at the group's status: its members, and who leads, say whether it was done.";

    private readonly ReplicaContext _host = life.Host;
    private readonly SortedDictionary<long, IActorRef> _askers = [];
    private IActorRef? _leaver;
    private bool _awaitsSuccessor;

    /// <summary>Somebody waits for what the core is asked next; returns the number for it.</summary>
    public long Await(IActorRef asker)
    {
        var number = life.NextNumber();
        _askers.Add(number, asker);
        return number;
    }

    public bool IsAwaited(long number) => _askers.ContainsKey(number);

    public void Transfer(TransferLeadership transfer) =>
        life.Step(Input.TransferRequested(Await(_host.Sender), transfer.To.Length == 0 ? MemberId.None : MemberNames.IdOf(transfer.To)));

    /// <summary>Another replica leads, or none.</summary>
    public void SendOn()
    {
        var leader = life.Leader?.Leader;
        var why = leader is null ? "Nobody leads the group: see that a majority of its members runs, each within reach of the others, and try again." : "This replica does not lead.";
        _host.Sender.Tell(new AdministrationDone(false, false, why, leader) { TryAgain = true }, _host.Me);
    }

    /// <summary>The node is about to leave: somebody else had better lead.</summary>
    public void HandOver()
    {
        _leaver = _host.Sender;
        life.Step(Input.TransferRequested(Await(_leaver), MemberId.None));
    }

    /// <summary>The core says how it ended.</summary>
    /// <param name="effect">The outcome of a change or a transfer.</param>
    /// <param name="isCorrecting">Whether the leader's own change is in progress. It ends soon, so a refused change may be retried.</param>
    public void Answer(in Effect effect, bool isCorrecting)
    {
        if (!_askers.Remove(effect.Waiter, out var asker))
            return;
        if (asker.Equals(_leaver))
        {
            // Handed over or not, the node leaves; but whoever hands over stays to tell its proxies who takes over, as soon as it hears so.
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
            ChangeOutcome.Abandoned => new AdministrationDone(false, false, $"{what} was given up: {WhyAbandoned(effect)}", leader),
            ChangeOutcome.Unknown => new AdministrationDone(false, true, $"{what} was under way when leadership was lost. {WhereToLook}", leader),
            _ => throw new InvalidOperationException($"An unknown outcome: {effect.Outcome}."),
        };
        asker.Tell(done, _host.Me);
    }

    /// <summary>It is known who leads: a node that waits to leave may go.</summary>
    public void SuccessorKnown()
    {
        if (_awaitsSuccessor)
            LetGo();
    }

    /// <summary>The life ends.</summary>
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
        RefusalReason.NotLeader => "this replica does not lead.",
        RefusalReason.Overloaded => "the leader is overloaded; try again.",
        RefusalReason.Transferring => "leadership is being handed over; try again when it is.",
        RefusalReason.ChangeInProgress => "another change is under way; try again when it is done.",
        RefusalReason.TermNotCommitted => "the leader has not committed anything in its term yet; try again.",
        RefusalReason.Invalid when effect.Kind == EffectKind.TransferDone => $"leadership goes to a voter that has caught up and is no witness; {Successors()}.",
        RefusalReason.Invalid => "it breaks a rule: a group has one to seven voters, among them no more witnesses than raft.max-witnesses and fewer than make a quorum.",
        RefusalReason.StorageStalled => "the leader's disk does not answer; try again when another member leads.",
        RefusalReason.TimedOut => "it could not be confirmed in time; try again.",
        RefusalReason.MajorityUnconfirmed => "the leader has not yet heard from a majority of the remaining voters; try again.",
        RefusalReason.NoLiveMajority =>
            $"{AdministrationDone.NoLiveMajority}, so the group would stop. Voters that do not respond: {UnresponsiveVoters()}. "
            + "Start or remove them first, or set force to make the change anyway.",
        var reason => $"{reason}.",
    };

    private static string WhyAbandoned(in Effect effect) => (effect.Kind, effect.Reason) switch
    {
        (EffectKind.TransferDone, RefusalReason.TimedOut) => "nobody took over in time; see that the other member runs and is up to date, and try again.",
        (EffectKind.TransferDone, _) => "the other member may no longer lead; choose another one.",
        _ => "another one has taken its place.",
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
        return names.Length == 0 ? "there is none beside this one: add one first" : $"choose one of {string.Join(", ", names)}";
    }
}
