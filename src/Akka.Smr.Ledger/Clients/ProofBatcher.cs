using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Trees;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Ledger.Clients;

/// <summary>
/// Obtains the proofs of committed entries. All callers on a node share one request for a checkpoint, and one read of the hashes that their
/// proofs have mostly in common. Thread-safe.
/// </summary>
internal sealed class ProofBatcher(LedgerCalls calls)
{
    private const string NotInTree = "The signed tree does not have it. A restore has lost it, or the answering replica was altered.";

    private readonly Lock _lock = new();
    private readonly List<Waiter> _waiters = [];
    private bool _isRunning;

    public Task<LedgerProof> Prove(long index, byte[] leaf)
    {
        var waiter = new Waiter(index, leaf, new TaskCompletionSource<LedgerProof>(Continuations.In(calls.System)));
        lock (_lock)
        {
            _waiters.Add(waiter);
            if (_isRunning)
                return waiter.Proof.Task;
            _isRunning = true;
        }

        _ = Run();
        return waiter.Proof.Task;
    }

    /// <summary>Returns a checkpoint with all entries that were committed before the call.</summary>
    public async Task<LedgerCheckpoint> Seal(CancellationToken cancellation)
    {
        var deadline = calls.Deadline;
        while (true)
        {
            try
            {
                return await SealOnce(deadline, cancellation).ConfigureAwait(false);
            }
            catch (Exception failure) when ((failure.IsTransient() || failure is SmrUnknownOutcomeException) && calls.Clock.Now < deadline)
            {
                await calls.Clock.Delay(LedgerCalls.RetryDelay, cancellation).ConfigureAwait(false);
            }
        }
    }

    private async Task<LedgerCheckpoint> SealOnce(TimeSpan deadline, CancellationToken cancellation)
    {
        var (reply, index) = await calls.Execute(new Seal(), cancellation).ConfigureAwait(false);
        var query = new GetCheckpoint { MinSize = ((EntryIndex)reply).Index };
        while (calls.Clock.Now < deadline)
        {
            (var published, index) = await calls.Query<Published>(query, index, cancellation).ConfigureAwait(false);
            if (published is not null)
                return LedgerCheckpoint.Parse(published.Note);
            index = await calls.Transport.WaitForIndexAfter(index, cancellation).ConfigureAwait(false);
        }

        var (head, at) = await calls.Head(index, cancellation).ConfigureAwait(false);
        throw new SmrRejectedException(SmrRejection.Unavailable, await calls.DescribeWait(head, at).ConfigureAwait(false));
    }

    private async Task Run()
    {
        while (TakeAllOrStop() is [_, ..] batch)
        {
            var reason = NotInTree;
            try
            {
                var checkpoint = await Seal(CancellationToken.None).ConfigureAwait(false);
                batch.AddRange(TakeBelow(checkpoint.Size));
                await Complete(batch.FindAll(waiter => waiter.Index < checkpoint.Size), checkpoint).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                reason = failure.Message;
            }

            foreach (var waiter in batch.Where(static waiter => !waiter.Proof.Task.IsCompleted))
                waiter.Proof.SetException(new LedgerProofException(waiter.Index, reason));
        }
    }

    private async Task Complete(List<Waiter> waiters, LedgerCheckpoint checkpoint)
    {
        var paths = waiters.ConvertAll(waiter => Merkle.InclusionPath(waiter.Index, checkpoint.Size));
        var nodes = paths.SelectMany(static path => path).Distinct().ToList();
        var read = await new TreeReader(calls, CancellationToken.None).Hashes(checkpoint.OriginId, nodes).ConfigureAwait(false);
        var hashes = nodes.Zip(read).ToDictionary();
        var verified = new Dictionary<LeafRange, byte[]> { [new LeafRange(0, checkpoint.Size)] = checkpoint.Root.ToArray() };
        foreach (var (waiter, path) in waiters.Zip(paths))
        {
            if (LeadsToRoot(new LeafRange(waiter.Index, waiter.Index + 1), waiter.Leaf, path, 0))
                waiter.Proof.SetResult(new LedgerProof(waiter.Index, path.ConvertAll(node => hashes[node]), checkpoint));
        }

        // Two paths are the same above the node at which they meet, so that part is hashed once.
        bool LeadsToRoot(LeafRange node, byte[] hash, List<LeafRange> path, int step)
        {
            if (verified.TryGetValue(node, out var known))
                return known.AsSpan().SequenceEqual(hash);
            var sibling = path[step];
            var (parent, parentHash) = sibling.Start < node.Start
                ? (node with { Start = sibling.Start }, Merkle.Parent(hashes[sibling], hash))
                : (node with { End = sibling.End }, Merkle.Parent(hash, hashes[sibling]));
            return LeadsToRoot(parent, parentHash, path, step + 1) && verified.TryAdd(node, hash);
        }
    }

    private List<Waiter> TakeAllOrStop()
    {
        lock (_lock)
        {
            _isRunning = _waiters.Count > 0;
            return TakeBelow(long.MaxValue);
        }
    }

    private List<Waiter> TakeBelow(long size)
    {
        lock (_lock)
        {
            var taken = _waiters.FindAll(waiter => waiter.Index < size);
            _waiters.RemoveAll(waiter => waiter.Index < size);
            return taken;
        }
    }

    private sealed record Waiter(long Index, byte[] Leaf, TaskCompletionSource<LedgerProof> Proof);
}
