using System.Globalization;
using System.Text;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// The commands that change keys. Each returns the next state, and the reply or a <see cref="StoreError"/>. An error leaves the state
/// unchanged.
/// </summary>
internal static class KeyCommands
{
    /// <summary>Puts a value.</summary>
    public static (StoreState Next, object Reply) Put(StoreState state, PutRequest request, in CommandContext now)
    {
        if ((PutRules.Check(request) ?? PutRules.Check(state, request, now)) is { } error)
            return (state, error);
        var batch = new WriteBatch(state);
        var response = PutRules.Apply(batch, request);
        response.Header = now.Header(batch.Revision);
        return batch.Finish(response, now);
    }

    /// <summary>Deletes keys.</summary>
    public static (StoreState Next, object Reply) Delete(StoreState state, DeleteRangeRequest request, in CommandContext now)
    {
        if (request.Key.IsEmpty)
            return (state, StoreError.OfEmptyKey);
        var batch = new WriteBatch(state);
        var budget = RequestBudget.ForCommand(state);
        var response = Deletion.Apply(batch, request, budget);
        response.Header = now.Header(batch.Revision);
        var reply = budget.Settle(response);
        return reply is StoreError ? (state, reply) : batch.Finish(reply, now);
    }

    /// <summary>Runs a transaction.</summary>
    public static (StoreState Next, object Reply) Transact(StoreState state, TxnRequest request, in CommandContext now)
    {
        var batch = new WriteBatch(state);
        var budget = RequestBudget.ForCommand(state, request.Limits);
        var reply = Transaction.Run(batch, request, budget, now);
        if (reply is StoreError)
            return (state, reply);
        (var next, reply) = batch.Finish(reply, now);
        if (!budget.IsPaged || next.Compacted <= budget.OldestNeededRevision)
            return (next, reply);
        return (state, RequestBudget.Refuse(
            $"its reply must be read from revision {budget.OldestNeededRevision}, which its own changes would push out of the history "
            + $"(at most {state.Limits.Revisions} revisions and {state.Limits.Bytes} bytes). Change or read fewer keys at once."));
    }

    /// <summary>
    /// Creates a key whose suffix is the revision that creates it. This makes the keys unique and ordered, even after a restore from a
    /// backup, without storing a counter.
    /// </summary>
    public static (StoreState Next, object Reply) PutNext(StoreState state, PutNext request, in CommandContext now)
    {
        if (PutRules.CheckSession(state, request.Lease, now) is { } error)
            return (state, error);
        var number = (state.Revision + 1).ToString("D20", CultureInfo.InvariantCulture);
        var key = ByteString.CopyFrom([.. request.Prefix.Span, .. Encoding.ASCII.GetBytes(number)]);
        if (state.Keys.Find(key) is not null)
            return (state, new StoreError(
                StoreError.DuplicateKey, $"Cannot create the sequential key {number}: a key with that name was already written directly."));

        var batch = new WriteBatch(state);
        var entry = batch.Put(key, request.Value, request.Lease, before: null);
        return batch.Finish(new CreatedKey { Header = now.Header(batch.Revision), Kv = entry }, now);
    }

    /// <summary>Discards the history before a revision.</summary>
    public static (StoreState Next, object Reply) Compact(StoreState state, CompactionRequest request, in CommandContext now)
    {
        if (request.Revision <= state.Compacted)
            return (state, new StoreError(StoreError.Compacted, $"Revision {request.Revision} is already compacted."));
        if (state.Check(request.Revision) is { } error)
            return (state, error);
        return (state.Compact(request.Revision), new CompactionResponse { Header = now.Header(state.Revision) });
    }
}
