using Akka.Actor;
using Akka.Event;
using Akka.Smr.Ledger.Clients;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Signing;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Transactions;
using Akka.Smr.Ledger.Witnessing;
using Akka.Smr.Runtime;
using Google.Protobuf;
using Envelope = Akka.Smr.Ledger.Verification.Transactions.Envelope;

namespace Akka.Smr.Ledger;

/// <summary>
/// Holds a member's private keys, outside the replicated state. It signs checkpoints, approves its policy and endorses transactions until
/// its actor system terminates. <see cref="ReplicatedLedgers"/> starts one on each member.
/// </summary>
public sealed class LedgerMember
{
    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);

    // One member submits a round to the witnesses. After this time all do, because that member may be unable to.
    private static readonly TimeSpan TakeoverTime = TimeSpan.FromSeconds(1);

    private readonly LedgerCalls _calls;
    private readonly LedgerSettings _settings;
    private readonly Signer _signer;
    private readonly CosignatureCollector _cosignatures;
    private readonly TimeSpan _startedAt;
    private (long Fork, long Round, TimeSpan At) _firstSeen;
    private long? _proposedInFork;
    private bool _hasProposedEnd;
    private bool? _isWitness;
    private volatile string? _warning;

    // The policy for transactions, once this member has accepted it.
    private volatile LedgerPolicy? _policy;

    private LedgerMember(LedgerCalls calls, LedgerSettings settings)
    {
        (_calls, _settings, _startedAt) = (calls, settings, calls.Clock.Now);
        (_signer, _cosignatures) = (new Signer(calls, settings.KeepOrigin), new CosignatureCollector(calls, settings));
    }

    /// <summary>True once this member is known to be a witness, which has no entries.</summary>
    internal bool IsWitness => _isWitness == true;

    /// <summary>This member's current problem; null if it has none.</summary>
    internal string? Warning => _warning;

    private LedgerPolicy Own => _settings.Policy;

    /// <summary>Starts a member in the actor system that runs its replica.</summary>
    public static LedgerMember Start(ActorSystem system, ILedgerTransport transport, LedgerSettings settings)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(transport);
        ArgumentNullException.ThrowIfNull(settings);
        settings.Validate();
        var member = new LedgerMember(new LedgerCalls(system, transport), settings with { Keys = [.. settings.Keys] });
        _ = member.Run();
        return member;
    }

    /// <summary>Answers a request of <see cref="ILedgerTransport.AskMember"/>. A failure is part of the answer.</summary>
    public async Task<object> Endorse(object request)
    {
        if (request is not EndorseRequest asked || _policy is not { } policy
            || KeysIn(policy.Endorsers).Find(own => own.Name == asked.Key) is not { } key)
            return new EndorseReply { Failure = "It does not endorse with this key at the moment. See its warning." };
        try
        {
            if (asked.Read is null && new SignedTransaction(asked.Envelope).FindClientViolation(policy) is { } violation)
                return new EndorseReply { Result = new ContractResult { Refusal = violation } };
            IMessage query = asked.Read is { } read
                ? new GetValue(read) { Process = _calls.Process }
                : new RunContract { Process = _calls.Process, Proposal = Envelope.Parser.ParseFrom(asked.Envelope).Proposal };
            var (result, _) = await _calls.Query<ContractResult>(query, asked.AtLeast, CancellationToken.None).ConfigureAwait(false);
            var signature = result!.Execution.IsEmpty ? [] : key.Sign(SignedTransaction.EndorsementMessage(result.Execution));
            return new EndorseReply { Result = result, Signature = ByteString.CopyFrom(signature) };
        }
        catch (Exception failure) when (failure is AkkaException or InvalidProtocolBufferException)
        {
            return new EndorseReply { Failure = failure.Message };
        }
    }

    private List<SigningKey> KeysIn(IReadOnlyList<VerifyingKey> listed) =>
    [
        .. _settings.Keys.Where(own => listed.Any(key => key.Name == own.Name && key.Equals(own.PublicKey)
            && (key.PostQuantum is null || key.PostQuantum.Material.AsSpan().SequenceEqual(own.PublicKey.PostQuantum?.Material)))),
    ];

    private async Task Run()
    {
        for (long index = 0; !_calls.System.WhenTerminated.IsCompleted;)
        {
            try
            {
                var (head, at) = await _calls.Head(index, CancellationToken.None).ConfigureAwait(false);
                index = await Step(head, at).ConfigureAwait(false);
                if (index <= at)
                    index = await _calls.Transport.WaitForIndexAfter(at, CancellationToken.None).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                // The group reports its own faults. A standby takes no commands, and a recovery may have lost the index.
                var isStandby = failure is SmrRejectedException { Reason: SmrRejection.NotPrimary };
                if (failure is not AkkaException)
                    Warn($"It cannot sign the ledger: {failure.Message}");
                else if (isStandby || _signer.Problem is not null)
                    Warn(_signer.Problem);
                if (isStandby)
                    _cosignatures.Stop();
                index = 0;
                await _calls.Clock.Delay(isStandby ? 4 * RetryDelay : RetryDelay).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Does what a head calls for. Returns the log index of the last command, or zero if it sent none.</summary>
    private async Task<long> Step(Head head, long index)
    {
        if (!CanUseOwnPolicy(head) && head.Round is null)
        {
            Warn(FindLevelProblem(head));
            return 0;
        }

        if (head.Round is not { } round)
        {
            if (head.Replacements.Values.Distinct().Count() > 1)
                Warn("The ledger cannot start, because its members have different policies. Give all the same policy.");
            return _proposedInFork == head.ForkIndex && head.Replacements.Count > 0 ? 0 : await Propose(head).ConfigureAwait(false);
        }

        if ((_firstSeen.Fork, _firstSeen.Round) != (head.ForkIndex, round.Number))
            _firstSeen = (head.ForkIndex, round.Number, _calls.Clock.Now);
        var isStalled = !round.IsPublished && _calls.Clock.Now - _firstSeen.At > StallTime;
        var (_, policy, latest) = await _calls.PoliciesOf(head, index, CancellationToken.None).ConfigureAwait(false);

        // The old keys get the time to sign the next version, because verifiers can follow only such a change.
        if (head.Origin.Length == 0 && Own.Rules != policy.Rules && _proposedInFork != head.ForkIndex && CanUseOwnPolicy(head)
            && (Own.Version != policy.Version + 1 || isStalled))
            return await Propose(head).ConfigureAwait(false);

        if (ShouldEnd(head) && head.AllowsWitnesses && !_hasProposedEnd && Own.Origin == policy.Origin && Own.Version > policy.Version)
        {
            Warn(DescribeEnd(head, policy));
            return await Propose(head).ConfigureAwait(false);
        }

        // A quorum below the majority could otherwise start the origin with the witnesses that the proposals are about to replace.
        if (head.Origin.Length == 0 && policy.WitnessQuorum > 0 && Own.Version > policy.Version + 1 && !isStalled)
            return 0;

        if (Own.Origin != policy.Origin || Own.Version < head.BaseVersion || (Own.Version == policy.Version && Own.Rules != policy.Rules))
        {
            _policy = null;
            Warn($"It does not sign, because its policy differs from the ledger's, which is version {policy.Version} of {policy.Origin}. "
                + "Give it that policy. To change a policy, raise its version by one.");
            return 0;
        }

        var keys = KeysIn(policy.Signers);
        if (_isWitness ??= (await DescribeGroup().ConfigureAwait(false)).IsWitness)
        {
            Warn(keys.Count > 0 ? "It is a witness, which has no entries and cannot sign. Remove its key from the policy." : null);
            return await Approve(head, policy, keys).ConfigureAwait(false);
        }

        _policy = _signer.Problem is null ? latest : null;
        var last = keys.Count == 0 ? 0 : await _signer.Step(head, index, keys, CancellationToken.None).ConfigureAwait(false);
        var hasTurn = _signer.HasVotedFirst(head) || _calls.Clock.Now - _firstSeen.At > TakeoverTime;
        if (keys.Count > 0 && _signer.Problem is null && head.AllowsWitnesses)
            await _cosignatures.Step(head, index, policy, hasTurn).ConfigureAwait(false);
        else
            _cosignatures.Stop();
        Warn(_signer.Problem ?? DescribeEnd(head, policy) ?? _cosignatures.Problem ?? FindLevelProblem(head)
            ?? FindSettingProblem(policy, keys)
            ?? (isStalled && last == 0 ? await _calls.DescribeWait(head, index).ConfigureAwait(false) : null));
        return Math.Max(last, await Approve(head, policy, keys).ConfigureAwait(false));
    }

    private Task<(int Members, bool IsWitness)> DescribeGroup() =>
        (_calls.Transport as RaftTransport)?.DescribeGroup() ?? Task.FromResult((0, false));

    private async Task<long> Propose(Head head)
    {
        var (member, _) = await _calls.Transport.DescribeMember(CancellationToken.None).ConfigureAwait(false);
        var (members, _) = await DescribeGroup().ConfigureAwait(false);
        var command = new SetPolicy { Policy = Own.Text, Member = member, Members = members, OriginToEnd = head.Origin };
        var index = await Send(command).ConfigureAwait(false);
        (_proposedInFork, _hasProposedEnd) = (head.ForkIndex, ShouldEnd(head));
        return index;
    }

    private bool ShouldEnd(Head head) => head.Origin.Length > 0 && head.Origin == _settings.OriginToEnd;

    private string? DescribeEnd(Head head, LedgerPolicy policy) => !ShouldEnd(head) ? null
        : !head.AllowsWitnesses ? $"It can end the origin only at feature level {Feature.LedgerWitnesses.Level}."
        : Own.Version <= policy.Version ? $"It can end the origin only with a policy after version {policy.Version}. Raise the version."
        : $"It proposes to end the origin {head.Origin}. Start the other members with the same policy and origin to end.";

    private bool CanUseOwnPolicy(Head head) => Own.WitnessQuorum == 0 || head.AllowsWitnesses;

    // Validators raise their level only once all have announced it.
    private string? FindLevelProblem(Head head) => CanUseOwnPolicy(head) || _calls.Clock.Now - _startedAt < StallTime
        ? null
        : $"{Feature.LedgerWitnesses.Name} needs feature level {Feature.LedgerWitnesses.Level}. Upgrade and start all members.";

    private string? FindSettingProblem(LedgerPolicy policy, List<SigningKey> keys) =>
        Own.Version > policy.Version + 1
            ? $"Its policy has version {Own.Version}, but the ledger's has {policy.Version}. Raise the version by one at a time."
        : keys.Count == 0 && _settings.Keys.Count > 0
            ? $"It does not sign, because version {policy.Version} of the ledger's policy lists none of its keys. Check its key files."
        : Own.Version > policy.Version
            ? $"Its policy of version {Own.Version} waits for approval. Start a quorum of the old and of the new keys with that policy."
        : null;

    private async Task<long> Approve(Head head, LedgerPolicy current, List<SigningKey> currentKeys)
    {
        // Witnesses that never cosign would stop the ledger, and also the change that removes them.
        if (Own.Version != current.Version + 1 || !CanUseOwnPolicy(head) || (currentKeys.Count > 0 && !_cosignatures.CanSatisfy(Own)))
            return 0;
        var hash = Statements.HashOf(Own.Text);
        var given = head.Approvals.Where(approval => approval.PolicyHash == hash).Select(static approval => approval.PublicKey).ToList();

        // The ledger accepts a new key's approval only after that of a current key.
        foreach (var key in currentKeys.Concat(given.Count > 0 ? KeysIn(Own.Signers) : []))
        {
            if (ByteString.CopyFrom(key.PublicKey.Bytes.Span) is var id && given.Contains(id))
                continue;
            var signature = ByteString.CopyFrom(key.Sign(Statements.OfApproval(hash)));
            return await Send(new ApprovePolicy { Policy = Own.Text, PublicKey = id, Signature = signature }).ConfigureAwait(false);
        }

        return 0;
    }

    private async Task<long> Send(IMessage command) => (await _calls.Execute(command, CancellationToken.None).ConfigureAwait(false)).Index;

    private void Warn(string? warning)
    {
        _warning = warning;
        var hasChanged = NodeWarnings.Of(_calls.System).Set(WarningOwner.Group(_calls.Transport.Group), nameof(LedgerMember), warning);
        if (hasChanged && warning is not null)
            _calls.System.Log.Warning("This member of the ledger \"{0}\" has a problem. {1}", _calls.Transport.Group, warning);
    }
}
