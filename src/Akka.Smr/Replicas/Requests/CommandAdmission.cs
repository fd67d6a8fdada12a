using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// What a leader lets into the log. A command that a replica could not run would have to stop it, or make it differ from the others: so the
/// leader reads every command first, as its own state machine would, and asks the members about the first one of each form; see
/// <see cref="CommandSupportTable"/>. What all can run enters as vetted. Where a member does not read such entries yet, commands enter as they did
/// before there were any, and are treated so.
/// </summary>
internal sealed class CommandAdmission
{
    private readonly IReplicaIncarnation _life;
    private readonly VersionNegotiator _versions;
    private readonly ReplicaContext _host;
    private readonly CommandHandler _requests;
    private readonly CommandSupportTable _vocabulary;
    private readonly DecodedCommandCache _readAhead = new();
    private readonly List<Proposal> _proposals = [];
    private readonly List<Candidate> _candidates = [];
    private readonly List<Identity> _toAsk = [];
    private CommandReader? _reader;
    private TimeSpan _leadsSince;
    private TimeSpan _wakesAt;
    private long _turn;

    public CommandAdmission(IReplicaIncarnation life, CommandHandler requests, VersionNegotiator versions)
    {
        _life = life;
        _versions = versions;
        _host = life.Host;
        _requests = requests;
        _vocabulary = new CommandSupportTable(Patience);
    }

    /// <summary>A command that asks to be let in.</summary>
    /// <param name="Proposal">It, as it came.</param>
    /// <param name="Command">As an object; null for what is no command, or can't be read.</param>
    /// <param name="Form">Of the object.</param>
    /// <param name="Objection">Why it can't be run here.</param>
    /// <param name="IsTooMuch">There was no memory to read it.</param>
    private readonly record struct Candidate(Proposal Proposal, object? Command = null, CommandSignature? Form = null, string? Objection = null, bool IsTooMuch = false);

    private TimeSpan Patience => 2 * _host.Settings.Raft.HeartbeatInterval;

    /// <summary>The state machine has started, and commands can be read as it does.</summary>
    public void ReadBy(CommandReader? reader)
    {
        _reader = reader;

        // What others have judged was of another version.
        _vocabulary.Clear();
        _candidates.Clear();
        ProposeAgain();
    }

    public void Add(in Proposal proposal) => _proposals.Add(proposal);

    /// <summary>Puts to the core what has come since the last time. A leader holds all of it back while an answer is awaited, so that the order stays.</summary>
    public void Propose()
    {
        if (_proposals.Count == 0)
            return;
        if (_life.Role != RoleKind.Leader)
        {
            _life.Step(Input.Proposed(TakeProposals()));
            return;
        }

        // A machine that has not started yet says so when it has.
        if (_reader is not { } reader || _versions.IsChanging)
            return;
        for (var i = _candidates.Count; i < _proposals.Count; i++)
            _candidates.Add(Read(_proposals[i], reader));
        if (!JudgeCandidates())
        {
            WakeLater();
            return;
        }

        LetIn();
        if (_proposals.Count > 0)
            _life.Step(Input.Proposed(TakeProposals()));
        _readAhead.Settle();
    }

    /// <summary>Something was heard for which commands may have waited.</summary>
    public void ProposeAgain()
    {
        if (_proposals.Count > 0)
            _requests.FlushLater();
    }

    /// <summary>A command is in the log.</summary>
    public void Admitted(long waiter, EntryId at) => _readAhead.Admit(waiter, at);

    /// <summary>The commands of entries that are to be applied, as far as they were read here.</summary>
    public ReadOnlyMemory<object?> TakeRead(ReadOnlySpan<Entry> entries) => _readAhead.TakeFor(entries);

    /// <summary>A leader asks whether this replica could run a command.</summary>
    public void Try(CheckCommandSupport question)
    {
        if (question.Group != _life.Core.Group)
        {
            _host.Metrics.Drop("foreign-group");
            return;
        }

        // Silence is no objection: before its machine has started, or without memory for a moment, a member has none to make.
        if (_reader is not { } reader)
            return;
        try
        {
            var objection = ObjectionTo(question.Command, reader, isFromClient: false, out _);
            _host.Sender.Tell(new CommandSupportResponse(question.Group, _life.Self, question.Number, objection ?? ""), _host.Me);
        }
        catch (Exception thrown) when (NonDeterministicFailure.IsShortage(thrown))
        {
            _host.Log.Warning("Group {0}: there was no memory to try a command: {1}", _host.Settings.Name, thrown.Message);
        }
    }

    /// <summary>A member has tried a command.</summary>
    public void Hear(CommandSupportResponse answer)
    {
        if (answer.Group != _life.Core.Group || _life.Core.Configuration?.Find(answer.From) is null)
        {
            _host.Metrics.Drop("stranger");
            return;
        }

        if (_vocabulary.Hear(answer))
        {
            _host.Log.Warning(
                "Group {0}: commands of one form are refused, for member {1} can't run them: {2} Update it, or remove it.",
                _host.Settings.Name, _host.Book.NameOf(answer.From.Member), answer.Objection);
        }

        ProposeAgain();
    }

    /// <summary>A member may come back with another version.</summary>
    public void Doubt(Identity member) => _vocabulary.Doubt(member);

    /// <summary>Another role or term: what is held back is judged anew, or refused by the core.</summary>
    public void Forget()
    {
        _leadsSince = _host.Clock;
        _vocabulary.Clear();
        _readAhead.Clear();
        _candidates.Clear();
        ProposeAgain();
    }

    /// <summary>All that is held back goes on to the core, or is turned away.</summary>
    private void LetIn()
    {
        var isVetted = _life.Core.CommonVersion >= EntryCodec.VettedVersion;
        var isChecked = _life.Core.CommonVersion >= EntryCodec.CheckedVersion;
        _proposals.Clear();
        foreach (var candidate in _candidates)
        {
            if ((candidate.Objection ?? candidate.Form?.Objection) is { } objection)
            {
                _requests.Decline(candidate.Proposal, $"{objection} Send it again when all members run the version that knows it.");
                continue;
            }

            if (candidate.IsTooMuch)
            {
                _requests.Refuse(candidate.Proposal.Waiter, RefusalReason.Overloaded);
                continue;
            }

            if (candidate is { Command: { } command, Form: { } form })
            {
                _readAhead.Propose(candidate.Proposal.Waiter, command);
                form.IsSettled |= isVetted;
            }

            var proposal = isVetted ? Vetted(candidate.Proposal) : candidate.Proposal;
            _proposals.Add(isChecked ? proposal with { Kind = proposal.Kind.Checked } : proposal);
        }

        _candidates.Clear();
    }

    private Proposal[] TakeProposals()
    {
        var proposals = _proposals.ToArray();
        _proposals.Clear();
        _candidates.Clear();
        return proposals;
    }

    private static Proposal Vetted(in Proposal proposal) =>
        proposal.Kind == EntryKind.Command ? proposal with { Kind = EntryKind.VettedCommand }
        : proposal.Kind == EntryKind.SessionCommand ? proposal with { Kind = EntryKind.VettedSessionCommand }
        : proposal;

    private Candidate Read(in Proposal proposal, CommandReader reader)
    {
        // The core refuses what is too large, and nobody need read it for that.
        if (!IsCommand(proposal.Kind) || proposal.Payload.Length > _host.Settings.Raft.MaxCommandBytes)
            return new Candidate(proposal);
        if (BodyOf(proposal) is not { } body)
            return new Candidate(proposal, Objection: $"The payload is no {proposal.Kind}.");
        try
        {
            return ObjectionTo(body, reader, isFromClient: proposal.Kind != EntryKind.EffectAnswer, out var command) is { } objection
                ? new Candidate(proposal, Objection: $"{_host.Settings.NodeName}, which leads, can't run it: {objection}")
                : new Candidate(proposal, command, FormOf(command, body));
        }
        catch (Exception thrown) when (NonDeterministicFailure.IsShortage(thrown))
        {
            return new Candidate(proposal, IsTooMuch: true);
        }
    }

    private CommandSignature FormOf(object command, ReadOnlyMemory<byte> body) => command is ICommandEnvelope carrier
        ? _vocabulary.FormOf(carrier.Message.GetType(), carrier.Payload.Span)
        : _vocabulary.FormOf(command.GetType(), body.Span);

    private static bool IsCommand(EntryKind kind) => kind == EntryKind.Command || kind == EntryKind.SessionCommand || kind == EntryKind.EffectAnswer;

    private static ReadOnlyMemory<byte>? BodyOf(in Proposal proposal) =>
        proposal.Kind == EntryKind.Command ? proposal.Payload
        : proposal.Kind == EntryKind.EffectAnswer ? EffectResult.TryDecode(proposal.Payload, out var answer) ? answer.Command : null
        : SessionCommand.TryDecode(proposal.Payload, out var command) ? command.Body
        : null;

    /// <summary>
    /// Why this replica could not run a command, or null if it could. Nothing is committed yet, so that an assembly which is missing here is
    /// no reason to stop. It throws only for want of memory.
    /// </summary>
    private static string? ObjectionTo(ReadOnlyMemory<byte> payload, CommandReader reader, bool isFromClient, out object command)
    {
        try
        {
            var handler = isFromClient
                ? reader.ReadFromClient(payload, isQuery: false, out command, out var invalid)
                : reader.Read(payload, isQuery: false, out command, out invalid);
            return handler is null ? invalid : null;
        }
        catch (Exception thrown) when (!NonDeterministicFailure.IsShortage(thrown))
        {
            command = string.Empty;
            return $"{thrown.GetType().Name}: {thrown.Message}";
        }
    }

    /// <summary>Whether all that is needed to decide is known.</summary>
    private bool JudgeCandidates()
    {
        var now = _host.Clock;
        var isReady = true;
        var hasCommands = false;
        _turn++;
        foreach (var candidate in _candidates)
        {
            if (candidate.Form is not { } form)
                continue;
            hasCommands = true;
            if (form.IsSettled || form.JudgedIn == _turn)
                continue;
            form.JudgedIn = _turn;
            isReady &= _vocabulary.Judge(form, _life.Core, now, _host.Book.NameOf, _toAsk);
            if (_toAsk.Count > 0)
                Ask(form, BodyOf(candidate.Proposal)!.Value);
        }

        // A new leader waits a moment for everybody's first word. Who says nothing may be of any version.
        return isReady && (!hasCommands || _life.Core.CommonVersion is not null || now >= _leadsSince + Patience);
    }

    private void Ask(CommandSignature form, ReadOnlyMemory<byte> command)
    {
        var question = new CheckCommandSupport(_life.Core.Group, form.Number, command);
        foreach (var member in _toAsk)
            _host.Book.Tell(member, question, _host.Me);
        _toAsk.Clear();
    }

    private void WakeLater()
    {
        if (_host.Clock < _wakesAt)
            return;
        _wakesAt = _host.Clock + Patience;
        _host.Timers.StartSingleTimer(this, ReplicaSignals.Flush.Instance, Patience);
    }
}
