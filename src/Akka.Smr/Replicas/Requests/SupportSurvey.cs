using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Upgrades;
using Akka.Smr.Values.Code;
using Akka.Smr.Values.Marks;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Finds out, on the leader, whether the other members can run its commands. It gathers the facts for <see cref="AdmissionRules"/>, sends
/// the questions that they call for, and records the answers.
/// </summary>
internal sealed class SupportSurvey(IReplicaIncarnation incarnation, VersionNegotiator versions)
{
    // A status must fit in one frame.
    private const int MaxShownObjections = 32;
    private const int MaxShownCharacters = 500;

    private static readonly TimeSpan RestartTime = TimeSpan.FromMinutes(1);

    private readonly ReplicaContext _host = incarnation.Host;

    // The time of each member's last answer. A member that is still storing a new term answers, although its core sends nothing.
    private readonly Dictionary<Identity, TimeSpan> _answeredAt = [];
    private MemberFacts[] _facts = [];
    private SupportAnswer[] _answers = [];
    private (Raft.Membership.Configuration? Of, Identity[] Members) _others = (null, []);
    private TimeSpan _firstRepliesDue;
    private Identity _lostLeader;
    private QuorumWait _quorumWait;
    private long _pass;

    // Null until the current pass has checked a signature that is not admitted yet.
    private bool? _passLacksQuorum;

    public CommandSupportTable Table { get; } = new();

    public TimeSpan ReplyTimeout => 2 * _host.Settings.Raft.HeartbeatInterval;

    /// <summary>True at the start of a term, while a member that has not replied yet may still be reachable.</summary>
    public bool IsTermNew => _host.Clock < _firstRepliesDue;

    /// <summary>The other members that run commands.</summary>
    public Identity[] Others
    {
        get
        {
            if (incarnation.Core.Configuration is { } current && !ReferenceEquals(current, _others.Of))
                _others = (current, [.. current.Members.ToArray().Where(IsAsked).Select(static member => member.Identity)]);
            return _others.Members;
        }
    }

    private TimeSpan QuorumLimit => _host.Settings.Raft.ElectionTimeoutMax;

    private Func<uint, bool> IsQuorum => field ??= confirming => incarnation.Core.Configuration?.CanCommit(
        member => !IsAsked(member) || (confirming & (1U << Array.IndexOf(Others, member.Identity))) != 0) != false;

    /// <summary>Forgets all answers. An election that begins with a pre-vote is no transfer, so the last leader was lost.</summary>
    public void OnRoleChanged(Identity lastLeader)
    {
        if (incarnation.Role is RoleKind.Follower or RoleKind.PreCandidate)
            _lostLeader = incarnation.Role == RoleKind.PreCandidate ? lastLeader : Identity.None;
        _firstRepliesDue = _host.Clock + ReplyTimeout;
        _quorumWait = default;
        _answeredAt.Clear();
        Table.Clear();
    }

    /// <summary>Marks a member's answers as outdated, because it may return with other code.</summary>
    public void OnConnectionLost(Identity member)
    {
        foreach (var signature in Table.All)
        {
            if (signature.Answers.TryGetValue(member, out var answer))
                signature.Answers[member] = answer.Outdated(_host.Clock);
        }
    }

    /// <summary>Begins a check of all pending commands, in which each signature is checked once.</summary>
    public void BeginPass()
    {
        _pass++;
        _passLacksQuorum = null;
    }

    /// <summary>Checks a pending command, and asks the members if that is due. Returns false if the command must wait.</summary>
    /// <param name="candidate">The command, which has a signature.</param>
    /// <param name="kept">Describes the properties that the state keeps.</param>
    public bool Check(in CommandCandidate candidate, KeptMembers kept)
    {
        var signature = candidate.Signature!;
        var toAsk = 0U;
        var isReady = CheckOnce(signature, ref toAsk);
        var properties = signature.Objection is null ? candidate.NewProperties : null;
        for (var i = 0; i < properties?.Count; i++)
            isReady &= CheckOnce(properties![i], ref toAsk);
        if (toAsk == 0)
            return isReady;
        signature.Kept ??= kept.Of(candidate.Command!.GetType());
        var mark = properties is null ? default : RequestMark.Of(properties.ConvertAll(static property => property.Variant));
        Ask(toAsk, signature, CommandKinds.BodyOf(candidate.Proposal)!.Value, mark);
        return isReady;
    }

    /// <summary>Ends the check of all pending commands.</summary>
    public void EndPass()
    {
        if (_passLacksQuorum is { } lacksQuorum)
            _quorumWait = _quorumWait.Checked(lacksQuorum, _host.Clock, QuorumLimit);
    }

    /// <summary>Checks a message in a decision, and asks the members if that is due.</summary>
    /// <remarks>
    /// It waits for a quorum without a limit. Without one the decision could not commit anyway, and the members that returned might all
    /// stop at it.
    /// </remarks>
    public AdmissionStep Check(CommandSignature signature, ReadOnlyMemory<byte> message)
    {
        signature.IsOfDecision = true;
        var verdict = Decide(signature, waitsForQuorum: true);
        if (verdict.ToAsk != 0)
            Ask(verdict.ToAsk, signature, message, mark: default);
        return verdict.Step;
    }

    /// <summary>Returns the reason why a command that has been checked must be rejected; null if there is none.</summary>
    public string? ObjectionTo(in CommandCandidate candidate)
    {
        if (candidate.Signature is not { } signature)
            return null;
        var objection = signature.Objection ?? candidate.NewProperties?.Find(static one => one.Objection is not null)?.Objection;
        return objection is not null || signature.IsSettled ? objection : LossOfState(signature, candidate.Command);
    }

    /// <summary>Records a member's answer, and logs each new objection.</summary>
    public void Record(CommandSupportResponse response)
    {
        if (Table.Find(response.Number) is not { } signature)
            return;
        _answeredAt[response.From] = _host.Clock;
        Record(signature, response, response.Objection, response.Missing);
        foreach (var (id, objection) in response.Properties)
        {
            if (Table.Find(signature.Type, id) is not { } property)
                continue;

            // A member that cannot read the command has not seen its properties. If the command is rejected, the next one asks again.
            if (response.Objection.Length == 0)
                Record(property, response, objection, missing: []);
            else if (signature.IsAdmitted)
                property.Answers[response.From] = property.Answers.GetValueOrDefault(response.From).Postponed();
            else
                property.Answers[response.From] = property.Answers.GetValueOrDefault(response.From) with { AwaitedUntil = null };
        }
    }

    /// <summary>Logs the objections to a message in a decision, when they first reject a command.</summary>
    public void OnRejected(CommandSignature signature)
    {
        if (signature.HasWarned)
            return;
        signature.HasWarned = true;
        foreach (var member in Others)
        {
            if (AdmissionRules.InForce(FactsOf(signature), signature.Answers.GetValueOrDefault(member)).Objection is { } objection)
                Warn(member, objection);
        }
    }

    public AdmissionFacts FactsOf(CommandSignature signature) =>
        new(_host.Clock, ReplyTimeout, RestartTime, IsQuorum) { IsAdmitted = signature.IsAdmitted, IsTermNew = IsTermNew };

    public MemberFacts FactsOf(CommandSignature signature, Identity member) =>
        new(signature.Answers.GetValueOrDefault(member), HasContactWith(member), member == _lostLeader);

    /// <summary>Describes every objection in force.</summary>
    public IReadOnlyList<string> DescribeObjections()
    {
        List<string> texts = [.. Table.All.Where(static signature => !signature.IsSettled).SelectMany(Describe).Distinct()];
        var shown = texts.Take(MaxShownObjections).Select(static text => text[..Math.Min(text.Length, MaxShownCharacters)]);
        var further = texts.Count - MaxShownObjections;
        return further > 0 ? [.. shown, $"There are {further} further objections."] : [.. shown];
    }

    private bool IsAsked(Member member) => member.Identity != incarnation.Core.Self && !member.IsWitness;

    private bool HasContactWith(Identity member) => incarnation.Core.VersionReadBy(member) != 0
        || (_answeredAt.TryGetValue(member, out var at) && _host.Clock - at < _host.Settings.Raft.ElectionTimeoutMin);

    private bool CheckOnce(CommandSignature signature, ref uint toAsk)
    {
        if (signature.IsSettled || signature.CheckedInPass == _pass)
            return true;
        signature.CheckedInPass = _pass;
        var verdict = Decide(signature, _quorumWait.IsOpen(_host.Clock, QuorumLimit));
        if (!signature.IsAdmitted)
            _passLacksQuorum = _passLacksQuorum == true || verdict.LacksQuorum;
        toAsk |= verdict.ToAsk;
        return verdict.Step != AdmissionStep.Wait;
    }

    private AdmissionVerdict Decide(CommandSignature signature, bool waitsForQuorum)
    {
        var others = Others;
        Array.Resize(ref _facts, others.Length);
        Array.Resize(ref _answers, others.Length);
        for (var i = 0; i < others.Length; i++)
            _facts[i] = FactsOf(signature, others[i]);
        var verdict = AdmissionRules.Decide(FactsOf(signature) with { WaitsForQuorum = waitsForQuorum }, _facts, _answers);
        for (var i = 0; i < others.Length; i++)
            signature.Answers[others[i]] = _answers[i];
        signature.IsConfirmedByAll = verdict.IsConfirmedByAll;
        signature.Objection = verdict.Step == AdmissionStep.Reject
            ? TextOfObjection(signature, others[verdict.Objector], _answers[verdict.Objector].Objection!)
            : null;
        return verdict;
    }

    private void Ask(uint toAsk, CommandSignature signature, ReadOnlyMemory<byte> command, RequestMark mark)
    {
        var question = new CheckCommandSupport(incarnation.Core.Group, signature.Number, command)
        {
            Kept = signature.Kept ?? [],
            Version = versions.ActiveVersion,
            Mark = mark,
        };
        foreach (var member in Others.Where((_, position) => (toAsk & (1U << position)) != 0))
            _host.Peers.Tell(member, question, _host.Me);
    }

    private void Record(CommandSignature signature, CommandSupportResponse response, string objection, IReadOnlyList<string> missing)
    {
        var earlier = signature.Answers.GetValueOrDefault(response.From);
        signature.Answers[response.From] = response.IsStarting ? earlier.Postponed() : earlier.Received(objection, missing);
        if (objection.Length > 0 && signature is { IsAdmitted: false, IsOfDecision: false } && earlier.Objection is not { Length: > 0 })
            Warn(response.From, objection);
    }

    private void Warn(Identity member, string objection) => _host.Log.Warning(
        "Group {0}: commands of one type are refused because member {1} can't run them: {2} Upgrade or remove that member.",
        _host.Settings.Name, _host.Peers.NameOf(member.Member), objection);

    /// <summary>Describes a value of a command that the leader's state keeps, and that another member would lose.</summary>
    private string? LossOfState(CommandSignature signature, object? command)
    {
        List<ulong>? filled = null;
        foreach (var member in Others)
        {
            foreach (var name in AdmissionRules.InForce(FactsOf(signature), signature.Answers.GetValueOrDefault(member)).Missing)
            {
                filled ??= FilledProperties.Of(_host.Context.System.Serialization).AllIn(command);
                if (filled.Exists(property => RequestMark.HasName(property, name)))
                    return TextOfLoss(signature, member, name);
            }
        }

        return null;
    }

    private IEnumerable<string> Describe(CommandSignature signature)
    {
        foreach (var member in Others)
        {
            var (objection, missing) = AdmissionRules.InForce(FactsOf(signature), signature.Answers.GetValueOrDefault(member));
            var type = (signature.Type.IsByRef ? signature.Type.GetElementType()! : signature.Type).Name;
            if (objection is not null)
                yield return $"{type}: {TextOfObjection(signature, member, objection)}";
            foreach (var name in missing)
                yield return $"{type}: {TextOfLoss(signature, member, name)}";
        }
    }

    private string TextOfObjection(CommandSignature signature, Identity member, string objection) =>
        $"{NameOf(signature, member)} can't run it: {objection}";

    private string TextOfLoss(CommandSignature signature, Identity member, string property) =>
        $"{NameOf(signature, member)} would lose the value of \"{property}\", which neither its {signature.Type.Name} nor its state has.";

    private string? NameOf(CommandSignature signature, Identity member) =>
        AdmissionRules.IsSilent(FactsOf(signature), FactsOf(signature, member))
            ? $"The unreachable member {_host.Peers.NameOf(member.Member)}"
            : _host.Peers.NameOf(member.Member);
}
