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
/// Decides which commands the leader admits to the log. A command that a replica cannot run would stop that replica or make it diverge. The
/// leader therefore deserializes every command first, as its state machine would, and asks the members about the first command of each
/// signature; see <see cref="CommandSupportTable"/>. A command that all can run is logged as vetted. While any member cannot read vetted
/// entries, commands are logged and treated as unvetted.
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

    /// <summary>A command that awaits admission.</summary>
    /// <param name="Proposal">The proposal as it arrived.</param>
    /// <param name="Command">The deserialized command; null if the proposal is not a command or cannot be read.</param>
    /// <param name="Form">The command's signature.</param>
    /// <param name="Objection">The reason why this replica cannot run it.</param>
    /// <param name="IsTooMuch">True if there was not enough memory to deserialize it.</param>
    private readonly record struct Candidate(Proposal Proposal, object? Command = null, CommandSignature? Form = null, string? Objection = null, bool IsTooMuch = false);

    private TimeSpan Patience => 2 * _host.Settings.Raft.HeartbeatInterval;

    /// <summary>Sets the reader of the state machine's active version, once the state machine has started.</summary>
    public void ReadBy(CommandReader? reader)
    {
        _reader = reader;

        // Earlier answers from other members were about another version.
        _vocabulary.Clear();
        _candidates.Clear();
        ProposeAgain();
    }

    public void Add(in Proposal proposal) => _proposals.Add(proposal);

    /// <summary>
    /// Passes the pending proposals to the core. The leader holds all of them back while it awaits a member's answer, to preserve their
    /// order.
    /// </summary>
    public void Propose()
    {
        if (_proposals.Count == 0)
            return;
        if (_life.Role != RoleKind.Leader)
        {
            _life.Step(Input.Proposed(TakeProposals()));
            return;
        }

        // A state machine that has not started yet triggers another attempt when it has.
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

    /// <summary>Schedules another attempt after an event that pending commands may have been waiting for.</summary>
    public void ProposeAgain()
    {
        if (_proposals.Count > 0)
            _requests.FlushLater();
    }

    /// <summary>Records that a command has entered the log.</summary>
    public void Admitted(long waiter, EntryId at) => _readAhead.Admit(waiter, at);

    /// <summary>Returns the already deserialized commands of entries that are about to be applied.</summary>
    public ReadOnlyMemory<object?> TakeRead(ReadOnlySpan<Entry> entries) => _readAhead.TakeFor(entries);

    /// <summary>Answers the leader's question whether this replica can run a command.</summary>
    public void Try(CheckCommandSupport question)
    {
        if (question.Group != _life.Core.Group)
        {
            _host.Metrics.Drop("foreign-group");
            return;
        }

        // No reply counts as no objection. A member has none while its state machine is starting or memory is short.
        if (_reader is not { } reader)
            return;
        try
        {
            var objection = ObjectionTo(question.Command, reader, isFromClient: false, out _);
            _host.Sender.Tell(new CommandSupportResponse(question.Group, _life.Self, question.Number, objection ?? ""), _host.Me);
        }
        catch (Exception thrown) when (NonDeterministicFailure.IsShortage(thrown))
        {
            _host.Log.Warning("Group {0}: there was not enough memory to check a command: {1}", _host.Settings.Name, thrown.Message);
        }
    }

    /// <summary>Handles a member's answer about a command.</summary>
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
                "Group {0}: commands of one type are refused because member {1} can't run them: {2} Upgrade or remove that member.",
                _host.Settings.Name, _host.Book.NameOf(answer.From.Member), answer.Objection);
        }

        ProposeAgain();
    }

    /// <summary>Marks a member's answers as outdated, because it may return with another version.</summary>
    public void Doubt(Identity member) => _vocabulary.Doubt(member);

    /// <summary>Resets after a change of role or term. Pending commands are checked again, or refused by the core.</summary>
    public void Forget()
    {
        _leadsSince = _host.Clock;
        _vocabulary.Clear();
        _readAhead.Clear();
        _candidates.Clear();
        ProposeAgain();
    }

    /// <summary>Admits or rejects each pending command.</summary>
    private void LetIn()
    {
        var isVetted = _life.Core.CommonVersion >= EntryCodec.VettedVersion;
        var isChecked = _life.Core.CommonVersion >= EntryCodec.CheckedVersion;
        _proposals.Clear();
        foreach (var candidate in _candidates)
        {
            if ((candidate.Objection ?? candidate.Form?.Objection) is { } objection)
            {
                _requests.Decline(candidate.Proposal, $"{objection} Send it again when all members run a version that handles it.");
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
        // The core refuses an oversized command, so there is no need to deserialize it.
        if (!IsCommand(proposal.Kind) || proposal.Payload.Length > _host.Settings.Raft.MaxCommandBytes)
            return new Candidate(proposal);
        if (BodyOf(proposal) is not { } body)
            return new Candidate(proposal, Objection: $"The payload is not a valid {proposal.Kind}.");
        try
        {
            return ObjectionTo(body, reader, isFromClient: proposal.Kind != EntryKind.EffectAnswer, out var command) is { } objection
                ? new Candidate(proposal, Objection: $"The leader {_host.Settings.NodeName} cannot run the command: {objection}")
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
    /// Returns the reason why this replica cannot run a command, or null if it can. Nothing is committed yet, so a missing assembly is no
    /// reason to stop. It throws only on resource exhaustion.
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

    /// <summary>Checks the pending commands. Returns true if no further answers are needed to decide.</summary>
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

        // A new leader waits briefly for each member's first reply. A silent member may run any version.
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
