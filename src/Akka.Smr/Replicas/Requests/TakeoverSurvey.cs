using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Upgrades;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Pipeline;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Finds out, on the leader, whether a member that objects to a decision would lead and decide that command with its own code. It gathers
/// the facts for <see cref="AdmissionRules.DecideObjected"/>. Decisions are proposed in order, so it concerns one command at a time.
/// </summary>
internal sealed class TakeoverSurvey(IReplicaIncarnation incarnation, VersionNegotiator versions, SupportSurvey support, Action onNews)
{
    private readonly ReplicaContext _host = incarnation.Host;

    // The time at which each member was first found unfit to lead in this term.
    private readonly Dictionary<Identity, TimeSpan> _unfitSince = [];
    private Inquiry? _inquiry;

    /// <summary>Raised to transfer leadership to a member. The handler calls the action if that member is unfit to lead.</summary>
    public event Action<Identity, Action>? TransferWanted;

    private TimeSpan Patience => _host.Settings.Raft.ElectionTimeoutMax;

    /// <summary>Returns the next step for a decision to whose message a member has just been found to object.</summary>
    public AdmissionStep Check(DecidedCommand result, CommandSignature objected, ReadOnlyMemory<byte> message, CommandReader reader)
    {
        if (_inquiry?.Question.Command.Equals(result.Body) != true)
            _inquiry = Begin(result, message, reader);
        if (_inquiry is not { } inquiry)
            return AdmissionStep.Reject;

        var members = support.Others;
        var answers = Array.ConvertAll(members, member => support.FactsOf(objected, member));
        var offers = Array.ConvertAll(members, member => inquiry.Offers.GetValueOrDefault(member, TakeoverOffer.Unknown));
        var verdict = AdmissionRules.DecideObjected(support.FactsOf(objected), answers, offers, isOverdue: _host.Clock >= inquiry.DueAt);
        if (verdict.Step is AdmissionStep.Admit or AdmissionStep.Reject)
            return verdict.Step;

        if (_host.Clock >= inquiry.AskAgainAt)
            Ask(inquiry, members.Where((_, position) => (verdict.ToAsk & (1U << position)) != 0));
        if (verdict.Step == AdmissionStep.Transfer && !inquiry.IsTransferWanted)
            TransferTo(members[verdict.Objector], inquiry);
        return AdmissionStep.Wait;
    }

    public void Record(CommandSupportResponse response)
    {
        if (_inquiry?.Question.Number == response.Number)
            _inquiry.Offers[response.From] = response.Offer;
    }

    /// <summary>Forgets a member's offer, because it may return as another process.</summary>
    public void OnConnectionLost(Identity member) => _inquiry?.Offers.Remove(member);

    /// <summary>Forgets the command, because it is admitted or rejected.</summary>
    public void End() => _inquiry = null;

    /// <summary>Forgets the command and the members, because the role or the state machine's version has changed.</summary>
    public void Reset()
    {
        End();
        _unfitSince.Clear();
    }

    /// <summary>
    /// Returns null for a command that only the leader's code may decide, such as a rebuild or an import. Also returns null if the leader
    /// objects to the message too: the objector may then have the same code, and would pass leadership on.
    /// </summary>
    private Inquiry? Begin(DecidedCommand result, ReadOnlyMemory<byte> objected, CommandReader reader)
    {
        // The leader derives the mark itself, so that the value of a request that is not strict is not lost by a transfer.
        List<ulong> filled = [];
        using var rules = PayloadSession.Enter(RulesFor.ReadingMarked(new MarkedRead(default) { OnValue = AddFilled }));
        try
        {
            if (reader.ObjectionTo(result.Body, isFromClient: false, out var command, out _) is not null || !IsOfApplication(command))
                return null;
            using var asMember = PayloadSession.Enter(RulesFor.ReadingMarked(new MarkedRead(default)));
            if (reader.ObjectionTo(objected, isFromClient: false, out _, out _) is not null)
                return null;
        }
        catch (Exception thrown) when (NonDeterministicFailure.IsResourceExhaustion(thrown))
        {
            return null;
        }

        var question = new CheckCommandSupport(incarnation.Core.Group, -incarnation.NextNumber(), result.Body)
        {
            Version = versions.ActiveVersion,
            Mark = filled.Count == 0 ? default : RequestMark.Of(filled),
            IsTakeover = true,
        };
        return new Inquiry(question, DueAt: _host.Clock + Patience);

        void AddFilled(object value)
        {
            if (!MessageMarks.IsOwn(value))
                FilledProperties.Of(_host.Context.System.Serialization).AddRequired(value, filled);
        }

        bool IsOfApplication(object command)
        {
            var isScheduled = result.Original.Kind.Unchecked == EntryKind.EffectAnswer || result.Original.Kind == EntryKind.TimeDue;
            return command is ICompositeCommand
                || (command is ICommandEnvelope envelope && (isScheduled || !MessageMarks.IsOwn(envelope.Message)));
        }
    }

    private void Ask(Inquiry inquiry, IEnumerable<Identity> members)
    {
        inquiry.AskAgainAt = _host.Clock + support.ReplyTimeout;

        // A transfer can be refused or abandoned, so that request is repeated too.
        inquiry.IsTransferWanted = false;
        foreach (var member in members)
            _host.Peers.Tell(member, inquiry.Question, _host.Me);
    }

    private void TransferTo(Identity member, Inquiry inquiry)
    {
        inquiry.IsTransferWanted = true;
        TransferWanted?.Invoke(member, () =>
        {
            // A member that lags usually catches up. The shard waits for that only once, and not for each command.
            _unfitSince.TryAdd(member, _host.Clock);
            inquiry.Offers[member] = _host.Clock < _unfitSince[member] + Patience ? TakeoverOffer.Unknown : TakeoverOffer.Declines;
            inquiry.IsTransferWanted = false;
            onNews();
        });
    }

    /// <summary>The search for a member that decides one command.</summary>
    private sealed record Inquiry(CheckCommandSupport Question, TimeSpan DueAt)
    {
        public Dictionary<Identity, TakeoverOffer> Offers { get; } = [];

        public TimeSpan AskAgainAt { get; set; }

        public bool IsTransferWanted { get; set; }
    }
}
