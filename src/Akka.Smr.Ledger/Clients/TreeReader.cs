using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Store;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Trees;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Clients;

/// <summary>Reads the published checkpoints, hashes and entries of a ledger.</summary>
internal sealed class TreeReader(LedgerCalls calls, CancellationToken cancellation)
{
    /// <summary>True if only this node's replica may supply hashes and entries, so that an audit of a member checks its copy.</summary>
    public bool ReadsOwnCopy { get; init; }

    /// <summary>
    /// The index from which on the nearest replica answers, which needs no majority and adds nothing to the log; null to read linearizably.
    /// </summary>
    public long? LocalIndex { get; init; }

    private ulong Process => ReadsOwnCopy ? calls.Process : 0;

    /// <summary>Returns the last checkpoint of an origin, or of the ledger if the id is empty; null if there is none.</summary>
    public async Task<LedgerCheckpoint?> Checkpoint(string originId = "") =>
        await Latest<Published>(new GetCheckpoint { OriginId = originId }).ConfigureAwait(false) is { } published
            ? LedgerCheckpoint.Parse(published.Note)
            : null;

    public async Task<List<byte[]>> Hashes(string originId, IEnumerable<LeafRange> nodes)
    {
        List<byte[]> hashes = [];
        foreach (var page in nodes.Chunk(PublishedTrees.MaxNodes))
        {
            var query = new ReadNodes
            {
                OriginId = originId,
                Starts = { page.Select(static node => node.Start) },
                Ends = { page.Select(static node => node.End) },
                Process = Process,
            };
            var chunk = await ReadChunk(query).ConfigureAwait(false);
            hashes.AddRange(chunk.Data.ToByteArray().Chunk(Merkle.HashBytes));
        }

        return hashes;
    }

    public async Task<(byte[] Entry, LedgerProof Proof)> Prove(long index, LedgerCheckpoint checkpoint)
    {
        var entry = (await Entries(checkpoint.OriginId, index, index + 1).ConfigureAwait(false)).Data.Span[sizeof(ushort)..].ToArray();
        var path = await Hashes(checkpoint.OriginId, Merkle.InclusionPath(index, checkpoint.Size)).ConfigureAwait(false);
        var proof = new LedgerProof(index, path, checkpoint);
        return proof.Includes(Merkle.Leaf(entry)) ? (entry, proof) : throw new LedgerVerificationException(
            LedgerFailure.Mismatch,
            $"Entry {index} does not match the signed checkpoint. The answering replica was altered. Audit each member to find it.");
    }

    /// <summary>Returns as many entries as fit into one message, and at least one.</summary>
    public Task<Chunk> Entries(string originId, long start, long end) =>
        ReadChunk(new ReadEntries { OriginId = originId, Start = start, End = end, Process = Process });

    /// <summary>Reads data that never changes once it exists, so that the nearest replica can answer if it has it.</summary>
    public async Task<T?> Immutable<T>(IMessage query)
        where T : class => (LocalIndex is null ? (await calls.Query<T>(query, 0, cancellation).ConfigureAwait(false)).Reply : null)
        ?? await Latest<T>(query).ConfigureAwait(false);

    /// <summary>Reads linearizably, except with a <see cref="LocalIndex"/> or at a standby.</summary>
    public async Task<T?> Latest<T>(IMessage query)
        where T : class
    {
        try
        {
            var atLeast = LocalIndex is 0 ? LedgerCalls.Unordered : LocalIndex;
            return (await calls.Query<T>(query, atLeast, cancellation).ConfigureAwait(false)).Reply;
        }
        catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.NotPrimary)
        {
            return (await calls.Query<T>(query, 0, cancellation).ConfigureAwait(false)).Reply;
        }
    }

    private static SmrRejectedException Lost() => new(
        SmrRejection.StateGone, "The ledger does not have the tree of this checkpoint. It may have been restored. Use a newer checkpoint.");

    private async Task<Chunk> ReadChunk(IMessage query)
    {
        // The proxy bypasses a replica that is starting or has just failed a query.
        for (var deadline = calls.Deadline; ; await calls.BeforeRetry(cancellation).ConfigureAwait(false))
        {
            if (await Immutable<Chunk>(query).ConfigureAwait(false) is { } chunk)
                return chunk;
            if (!ReadsOwnCopy)
                throw Lost();
            if (calls.Clock.Now >= deadline)
                throw new SmrRejectedException(
                    SmrRejection.Unavailable, "This member's own replica does not serve the tree. See its status, or ask another member.");
        }
    }
}
