using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Trees;

namespace Akka.Smr.Ledger.Verification;

/// <summary>
/// A light client. It trusts a policy and its last checkpoint, and no server. Store both after each advance. A method that cannot verify
/// its input throws <see cref="LedgerVerificationException"/>. Advance it from one caller at a time.
/// </summary>
public sealed class LedgerVerifier
{
    private Trust _trust;

    /// <summary>Creates a verifier.</summary>
    /// <param name="policy">The policy, from a channel that you trust.</param>
    /// <param name="checkpoint">The last accepted checkpoint; null to accept any history that the policy's keys have signed.</param>
    public LedgerVerifier(LedgerPolicy policy, LedgerCheckpoint? checkpoint = null)
    {
        ArgumentNullException.ThrowIfNull(policy);
        _trust = new Trust(policy, checkpoint);
    }

    /// <summary>The policy, with the changes that this verifier has followed.</summary>
    public LedgerPolicy Policy => _trust.Policy;

    /// <summary>The last accepted checkpoint.</summary>
    public LedgerCheckpoint? Checkpoint => _trust.Checkpoint;

    /// <summary>
    /// Verifies offline that the policy's keys have signed a tree with an entry. <see cref="Confirm"/> shows that the current history still
    /// contains that tree.
    /// </summary>
    public void Verify(ReadOnlySpan<byte> entry, LedgerProof proof)
    {
        ArgumentNullException.ThrowIfNull(proof);
        CheckProof(Policy, entry, proof);
        if (Checkpoint is { } known && known.Size == proof.Checkpoint.Size && !known.HasRoot(proof.Checkpoint.Root.ToArray()))
            throw Contradiction(Policy, proof.Checkpoint, known);
    }

    /// <summary>Accepts a checkpoint offline, given the RFC 6962 consistency proof from the last accepted one.</summary>
    public void Advance(LedgerCheckpoint next, IReadOnlyList<byte[]> consistencyProof)
    {
        ArgumentNullException.ThrowIfNull(next);
        ArgumentNullException.ThrowIfNull(consistencyProof);
        var before = _trust;
        before.Policy.Check(next);
        var known = before.Checkpoint ?? LedgerCheckpoint.Unsigned(next.Origin, 0, Merkle.Combine([]));
        if (known.Size > next.Size || (known.Size == next.Size && !known.HasRoot(next.Root.ToArray())))
            throw Contradiction(before.Policy, known, next);
        if (known.Size == 0
            ? consistencyProof.Count > 0 || !known.HasRoot(Merkle.Combine([]))
            : !next.HasRoot(Merkle.RootFromConsistency(known.Root.ToArray(), known.Size, next.Size, consistencyProof)))
        {
            throw new LedgerVerificationException(
                LedgerFailure.Mismatch,
                $"The proof does not lead from the checkpoint of size {known.Size} to that of size {next.Size}. Either the proof is wrong "
                + "or the histories differ. Advance from the ledger's tiles to find out which.");
        }

        before.Policy.CheckNotRetired(next);
        Accept(before, before with { Checkpoint = next });
    }

    /// <summary>
    /// Accepts a source's checkpoint if it extends the last accepted one, and follows the changes of the policy. An earlier checkpoint, as
    /// from a lagging member or a cache, changes nothing if the source's tiles show that it still has the accepted tree.
    /// </summary>
    public async Task<LedgerCheckpoint> Advance(ILedgerSource source, CancellationToken cancellationToken = default) =>
        (await Open(source, null, cancellationToken).ConfigureAwait(false)).Checkpoint;

    /// <summary>Advances, and verifies that the history extends another checkpoint, such as that of a proof or of another client.</summary>
    public async Task Confirm(LedgerCheckpoint other, ILedgerSource source, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(other);
        var (latest, tiles) = await Open(source, other, cancellationToken).ConfigureAwait(false);
        Policy.Check(other);
        await CheckPrefix(Policy, other, latest, tiles).ConfigureAwait(false);
    }

    /// <summary>Advances, and returns an entry with a proof that is computed from the source's tiles.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The checkpoint does not cover the index.</exception>
    public async Task<(byte[] Entry, LedgerProof Proof)> Prove(
        long index, ILedgerSource source, CancellationToken cancellationToken = default)
    {
        var (latest, tiles) = await Open(source, null, cancellationToken).ConfigureAwait(false);
        if (index < 0 || index >= latest.Size)
            throw new ArgumentOutOfRangeException(nameof(index), $"The ledger has the entries 0 to {latest.Size - 1}, but not {index}.");
        var entries = await tiles.EntriesOf(index / Tile.FullWidth).ConfigureAwait(false);
        List<byte[]> path = [];
        foreach (var node in Merkle.InclusionPath(index, latest.Size))
            path.Add(await tiles.HashOf(node).ConfigureAwait(false));
        return (entries[(int)(index % Tile.FullWidth)].ToArray(), new LedgerProof(index, path, latest));
    }

    /// <summary>
    /// Advances, checks every entry and tile against the root, and validates every transaction again. It holds each key of the contract's
    /// state in memory, and a hash for each key and transaction.
    /// </summary>
    /// <param name="source">The ledger.</param>
    /// <param name="onEntry">Receives the index and bytes of each verified entry, in order.</param>
    /// <param name="cancellationToken">Cancels the audit.</param>
    public async Task<LedgerAuditReport> Audit(
        ILedgerSource source, Action<long, ReadOnlyMemory<byte>>? onEntry = null, CancellationToken cancellationToken = default)
    {
        var (latest, tiles) = await Open(source, null, cancellationToken).ConfigureAwait(false);
        var replay = new EntryReplay(latest, Policy);
        for (long index = 0; index < latest.Size;)
        {
            foreach (var entry in await tiles.EntriesOf(index / Tile.FullWidth).ConfigureAwait(false))
            {
                replay.Apply(index, entry.Span);
                onEntry?.Invoke(index, entry);
                index++;
            }
        }

        return replay.Finish();
    }

    private static void CheckProof(LedgerPolicy policy, ReadOnlySpan<byte> entry, LedgerProof proof)
    {
        policy.Check(proof.Checkpoint);
        if (!proof.Includes(Merkle.Leaf(entry)))
        {
            throw new LedgerVerificationException(
                LedgerFailure.Mismatch,
                $"The proof does not show these {entry.Length} bytes at index {proof.Index} of the checkpoint of size "
                + $"{proof.Checkpoint.Size}. The entry or the proof was altered, or they do not belong together.");
        }
    }

    private static async Task CheckPrefix(LedgerPolicy policy, LedgerCheckpoint earlier, LedgerCheckpoint latest, TileReader tiles)
    {
        if (earlier.Size > latest.Size || !earlier.HasRoot(await tiles.HashOf(new LeafRange(0, earlier.Size)).ConfigureAwait(false)))
            throw Contradiction(policy, earlier, latest);
    }

    // The id of an origin starts with the time at which it began.
    private static bool IsBehind(LedgerCheckpoint one, LedgerCheckpoint other) =>
        one.Size < other.Size && string.CompareOrdinal(one.Origin, other.Origin) <= 0;

    private static LedgerVerificationException Contradiction(LedgerPolicy policy, LedgerCheckpoint known, LedgerCheckpoint next)
    {
        try
        {
            // Signers must not be able to disown a checkpoint by retiring their keys at a smaller size.
            Array.ForEach([known, next], checkpoint => policy.Check(checkpoint, asEvidence: true));
        }
        catch (LedgerVerificationException invalid)
        {
            return new LedgerVerificationException(
                LedgerFailure.Untrusted, $"The ledger contradicts the verifier's own checkpoint, which is no evidence. {invalid.Message}");
        }

        if (IsBehind(next, known))
        {
            return new LedgerVerificationException(
                LedgerFailure.Stale,
                $"The source has {next.Size} entries, but {known.Size} were already signed. It lags, or has lost entries. Retry, or ask "
                + "another member.");
        }

        var (failure, message) = known.Origin == next.Origin
            ? (LedgerFailure.Fork, $"The ledger {known.Origin} has forked: its signed checkpoints of sizes {known.Size} and {next.Size} "
                + "contradict each other. Keep both as evidence, and do not trust their signers.")
            : (LedgerFailure.Loss, $"The ledger has lost entries: its history {next.Origin} does not start with the {known.Size} entries "
                + $"of {known.Origin}. Ask its operator what was restored. To accept the loss, verify without the earlier checkpoint.");
        return new LedgerVerificationException(failure, message) { Evidence = [known, next] };
    }

    /// <summary>Advances to the latest of three checkpoints: the source's, the accepted one, and another that the caller has.</summary>
    private async Task<(LedgerCheckpoint Checkpoint, TileReader Tiles)> Open(
        ILedgerSource source, LedgerCheckpoint? other, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(source);
        var before = _trust;
        var offered = LedgerCheckpoint.Parse(await Text(LedgerPaths.Checkpoint, LedgerCheckpoint.Format).ConfigureAwait(false)
            ?? throw new LedgerVerificationException(
                LedgerFailure.Mismatch, "The source has no checkpoint. Check its URL, and that enough members and witnesses sign."));
        var latest = new[] { before.Checkpoint, other }.OfType<LedgerCheckpoint>()
            .Aggregate(offered, static (best, held) => IsBehind(best, held) ? held : best);
        List<LedgerCheckpoint> prefixes = before.Checkpoint is { } known ? [known] : [];
        var policy = before.Policy;
        while (await NextChange().ConfigureAwait(false) is { } text
            && LedgerProof.Parse(text) is var change && change.Checkpoint.Size <= latest.Size)
        {
            CheckProof(policy, change.Extra, change);
            policy.CheckNotRetired(change.Checkpoint);
            policy = policy.FollowedBy(ReservedEntries.ParsePolicy(change.Extra), change.Checkpoint.Size);
            prefixes.Add(change.Checkpoint);
        }

        policy.Check(offered);
        var tiles = await OpenTiles().ConfigureAwait(false);

        // An earlier origin may have entries that a fork has lost.
        if (offered.Size < latest.Size && offered.Origin == latest.Origin)
            prefixes.Add(offered);
        foreach (var prefix in prefixes)
            await CheckPrefix(policy, prefix, latest, tiles).ConfigureAwait(false);
        if (!prefixes.Exists(prefix => prefix.Size == latest.Size && prefix.Origin == latest.Origin))
            policy.CheckNotRetired(latest);
        Accept(before, new Trust(policy, latest));
        return (latest, tiles);

        async Task<string?> Text(string path, TextFormat format) =>
            await source.Fetch(path, format.MaxBytes, cancellation).ConfigureAwait(false) is { } bytes ? format.Decode(bytes) : null;

        // A lagging member denies a change that it lacks, so that it can serve alone. Below an origin's id, it asks for a retry instead.
        async Task<string?> NextChange()
        {
            var path = $"{LedgerPaths.Policy}/{policy.Version + 1}";
            return await Text(path, LedgerProof.Format).ConfigureAwait(false)
                ?? (policy.IsCurrent(latest) || !LedgerPaths.IsOriginId(latest.OriginId) ? null
                    : await Text($"{latest.OriginId}/{path}", LedgerProof.Format).ConfigureAwait(false));
        }

        async Task<TileReader> OpenTiles()
        {
            if (ReferenceEquals(latest, offered))
                return await TileReader.Open(source, latest, cancellation).ConfigureAwait(false);
            policy.Check(latest);
            try
            {
                return await TileReader.Open(source, latest, cancellation).ConfigureAwait(false);
            }
            catch (LedgerVerificationException lacking) when (lacking.Failure == LedgerFailure.Mismatch)
            {
                throw Contradiction(policy, latest, offered);
            }
        }
    }

    // Two advances from one checkpoint could each accept one branch of a fork.
    private void Accept(Trust before, Trust after)
    {
        if (!ReferenceEquals(Interlocked.CompareExchange(ref _trust, after, before), before))
            throw new InvalidOperationException("Another call has advanced this verifier meanwhile. Advance it from one caller at a time.");
    }

    private sealed record Trust(LedgerPolicy Policy, LedgerCheckpoint? Checkpoint);
}
