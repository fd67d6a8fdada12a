using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>The queries that read keys. Each returns the reply or a <see cref="StoreError"/>.</summary>
internal static class KeyQueries
{
    /// <summary>Reads keys, now or at a past revision.</summary>
    public static object Range(StoreState state, RangeRequest request, in CommandContext now)
    {
        if ((RangeReader.Check(request) ?? state.Check(request.Revision)) is { } error)
            return error;
        var budget = request.RangeEnd.IsEmpty || request.MaxBytes > 0 ? null : RequestBudget.ForQuery(state);
        var response = RangeReader.Read(state, state.Keys, request, now.Header(state.Revision), budget);
        return budget?.Settle(response) ?? response;
    }

    /// <summary>Runs a read-only transaction at one revision.</summary>
    public static object Transact(StoreState state, ReadTxn request, in CommandContext now) =>
        request.Txn is null || !TransactionRules.IsReadOnly(request.Txn)
            ? new StoreError(StoreError.Invalid, "A transaction that is sent as a query must be read-only.")
            : Transaction.Run(new WriteBatch(state), request.Txn, RequestBudget.ForQuery(state, request.Txn.Limits), now);
}
