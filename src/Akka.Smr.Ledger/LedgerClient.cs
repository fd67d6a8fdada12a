using Akka.Actor;
using Akka.Smr.Ledger.Clients;
using Akka.Smr.Ledger.Contracts;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Transactions;
using Akka.Smr.Ledger.Verification.Trees;
using Google.Protobuf;

namespace Akka.Smr.Ledger;

/// <summary>
/// A thread-safe client of a ledger. A call throws <see cref="SmrRejectedException"/> if it had no effect, and
/// <see cref="SmrUnknownOutcomeException"/> if it may have had one. A cancelled call may have had one too. The client trusts the cluster;
/// a <see cref="LedgerVerifier"/> does not.
/// </summary>
public sealed class LedgerClient : ILedgerSource
{
    private readonly AppendBatcher _appends;
    private readonly ProofBatcher _proofs;
    private readonly EndorsementCollector _endorsements;

    /// <summary>Creates a client for another kind of group. <see cref="ReplicatedLedgers"/> has those of ordinary ledgers.</summary>
    public LedgerClient(ActorSystem system, ILedgerTransport transport)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(transport);
        Calls = new LedgerCalls(system, transport);
        (_appends, _proofs, _endorsements) = (new AppendBatcher(Calls), new ProofBatcher(Calls), new EndorsementCollector(Calls));
        Pending = new PendingCheckpoint(Calls);
    }

    /// <summary>The name of the ledger and of its group.</summary>
    public string Name => Calls.Transport.Group;

    internal LedgerCalls Calls { get; }

    internal PendingCheckpoint Pending { get; }

    /// <summary>The node's copy. Every ledger of <see cref="ReplicatedLedgers"/> has one.</summary>
    internal ILocalCopy Copy => (ILocalCopy)Calls.Transport;

    /// <summary>Appends an entry, and completes when a signed checkpoint covers it.</summary>
    /// <exception cref="ArgumentException">The entry is too large, or reserved; see <see cref="LedgerEntry"/>.</exception>
    /// <exception cref="LedgerProofException">The entry was committed, but has no proof.</exception>
    public async Task<LedgerProof> Append(ReadOnlyMemory<byte> entry, CancellationToken cancellationToken = default)
    {
        var leaf = Merkle.Leaf(entry.Span);
        var index = await AppendWithoutProof(entry, cancellationToken).ConfigureAwait(false);
        return await _proofs.Prove(index, leaf).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Appends an entry, and returns its index once it is committed. Signing starts within 250 ms.</summary>
    /// <exception cref="ArgumentException">The entry is too large, or reserved; see <see cref="LedgerEntry"/>.</exception>
    public async Task<long> AppendWithoutProof(ReadOnlyMemory<byte> entry, CancellationToken cancellationToken = default)
    {
        if (LedgerEntry.FindProblem(entry.Span) is { } problem)
            throw new ArgumentException(problem, nameof(entry));
        cancellationToken.ThrowIfCancellationRequested();
        return await _appends.Append(ByteString.CopyFrom(entry.Span)).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns a checkpoint that covers all entries that were committed before the call.</summary>
    public Task<LedgerCheckpoint> Checkpoint(CancellationToken cancellationToken = default) => _proofs.Seal(cancellationToken);

    /// <summary>Returns an entry with its proof. It waits for a checkpoint if none covers the entry yet.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The ledger has no such entry.</exception>
    /// <exception cref="LedgerVerificationException">The answering replica was altered.</exception>
    public async Task<(byte[] Entry, LedgerProof Proof)> Prove(long index, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        var reader = new TreeReader(Calls, cancellationToken);
        var checkpoint = await reader.Checkpoint().ConfigureAwait(false) is { } latest && index < latest.Size
            ? latest
            : await Checkpoint(cancellationToken).ConfigureAwait(false);
        return index < checkpoint.Size
            ? await reader.Prove(index, checkpoint).ConfigureAwait(false)
            : throw new ArgumentOutOfRangeException(nameof(index), index, $"The ledger has the entries 0 to {checkpoint.Size - 1}.");
    }

    /// <summary>Returns the RFC 6962 consistency proof from an earlier size to a checkpoint.</summary>
    public async Task<IReadOnlyList<byte[]>> ProveGrowth(long fromSize, LedgerCheckpoint to, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(to);
        ArgumentOutOfRangeException.ThrowIfNegative(fromSize);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(fromSize, to.Size);
        var nodes = Merkle.ConsistencyPath(fromSize, to.Size);
        return await new TreeReader(Calls, cancellationToken).Hashes(to.OriginId, nodes).ConfigureAwait(false);
    }

    /// <inheritdoc />
    public Task<byte[]?> Fetch(string path, int maxBytes, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(path);
        return Resources(localIndex: null, cancellationToken).Fetch(path);
    }

    /// <summary>Has a transaction endorsed, without submitting it.</summary>
    /// <param name="transaction">An object of a type that the contract declares.</param>
    /// <param name="client">The key that signs the proposal, if the policy lists clients.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="SmrCommandFailedException">The endorsers refuse the transaction, or disagree.</exception>
    public Task<EndorsedTransaction> Endorse(object transaction, SigningKey? client = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return _endorsements.Endorse(transaction, client, cancellationToken);
    }

    /// <summary>Has a transaction endorsed, ordered and validated. A conflict is a verdict, and is not retried.</summary>
    /// <param name="transaction">
    /// An object of a type that the contract declares, or an <see cref="EndorsedTransaction"/>. Only the latter can safely be submitted
    /// again after an unknown outcome: it gets its first verdict.
    /// </param>
    /// <param name="client">The key that signs the proposal, if the policy lists clients.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="SmrCommandFailedException">The endorsers or the ledger refuse the transaction. It leaves no entry.</exception>
    /// <exception cref="LedgerProofException">The transaction has a verdict, but no proof.</exception>
    public async Task<LedgerVerdict> Submit(object transaction, SigningKey? client = null, CancellationToken cancellationToken = default)
    {
        var deadline = Calls.Deadline;
        while (true)
        {
            var endorsed = transaction as EndorsedTransaction
                ?? await Endorse(transaction, client, cancellationToken).ConfigureAwait(false);
            var command = new SubmitTransaction { Envelope = endorsed.Envelope };
            var (reply, index) = await Calls.Execute(command, cancellationToken).ConfigureAwait(false);
            if (reply is not Refused refused)
                return await VerdictOf(new SignedTransaction(endorsed.Envelope), (Validated)reply, cancellationToken).ConfigureAwait(false);
            if (!refused.IsOutdated || transaction is EndorsedTransaction || Calls.Clock.Now >= deadline)
                throw new SmrCommandFailedException(refused.Reason, index);
        }
    }

    /// <summary>Reads a value of the contract's state linearizably. A missing key has the default value.</summary>
    /// <remarks>As many endorsers as for a transaction must have that value. On another kind of group, its transport answers.</remarks>
    public async Task<T?> Get<T>(string key, CancellationToken cancellationToken = default)
    {
        var query = new GetValue { Key = WorldState.CheckKey(key) };
        var result = Calls.Transport is RaftTransport
            ? await _endorsements.Read(query, cancellationToken).ConfigureAwait(false)
            : (await Calls.Query<ContractResult>(query, null, cancellationToken).ConfigureAwait(false)).Reply!;
        return ContractJson.Read<T>(Execution.Parser.ParseFrom(result.Execution).Reply.Span);
    }

    /// <summary>Returns the latest checkpoint, the policy, and the members that refuse to sign.</summary>
    public async Task<LedgerStatus> Status(CancellationToken cancellationToken = default)
    {
        var reader = new TreeReader(Calls, cancellationToken);
        var head = (await reader.Latest<Head>(new GetHead()).ConfigureAwait(false))!;
        var votes = head.Votes.Reverse().DistinctBy(static one => one.Member);
        var policy = (await reader.Latest<Policies>(new GetPolicies()).ConfigureAwait(false))!.Signing;
        return new LedgerStatus(
            await reader.Checkpoint().ConfigureAwait(false), policy.Length > 0 ? LedgerPolicy.Parse(policy) : null,
            votes.Where(static vote => vote.Root.IsEmpty).ToDictionary(static vote => vote.Member, static vote => vote.Problem))
        {
            Origin = head.Origin.Length > 0 ? head.Origin : null,
        };
    }

    internal ResourceReader Resources(long? localIndex, CancellationToken cancellation) => new(new TreeReader(Calls, cancellation)
    {
        ReadsOwnCopy = Calls.Transport is RaftTransport { Member.IsWitness: false },
        LocalIndex = localIndex,
    });

    private async Task<LedgerVerdict> VerdictOf(SignedTransaction transaction, Validated validated, CancellationToken cancellation)
    {
        if (!validated.IsRepeat)
        {
            var entry = transaction.ToEntry(validated.ChangedRead);
            var proof = _proofs.Prove(validated.Index, Merkle.Leaf(entry));
            return new LedgerVerdict(entry, await proof.WaitAsync(cancellation).ConfigureAwait(false));
        }

        try
        {
            var (first, proof) = await Prove(validated.Index, cancellation).ConfigureAwait(false);
            return TransactionEntry.Is(first) && SignedTransaction.FromEntry(first).Transaction.Id.AsSpan().SequenceEqual(transaction.Id)
                ? new LedgerVerdict(first, proof)
                : throw new LedgerProofException(validated.Index, "A restore has lost it.");
        }
        catch (Exception failure) when (failure is AkkaException or ArgumentOutOfRangeException)
        {
            // A rejection would tell the caller that the transaction had no effect.
            throw new LedgerProofException(validated.Index, failure.Message);
        }
    }
}
