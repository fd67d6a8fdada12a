using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using static Akka.Smr.Coordination.Protos.Compare.Types;
using static Akka.Smr.Coordination.Protos.RangeRequest.Types;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>The stateless rules of <see cref="NaiveStore"/>, which depend only on a message and some keys.</summary>
internal static class NaiveRules
{
    public static bool IsIn(string key, string from, string end) =>
        end.Length == 0 ? key == from : string.CompareOrdinal(key, from) >= 0 && (end == "\0" || string.CompareOrdinal(key, end) < 0);

    public static string? ValidationError(PutRequest put) =>
        put.IgnoreValue && !put.Value.IsEmpty
            ? StoreError.ValueProvided
            : put.IgnoreLease && put.Lease != 0 ? StoreError.LeaseProvided : null;

    public static string? ValidationError(TxnRequest txn) =>
        AllIn(txn).Where(operation => operation.RequestCase == RequestOp.RequestOneofCase.RequestPut)
            .Select(operation => ValidationError(operation.RequestPut))
            .FirstOrDefault(error => error is not null)
        ?? (ExecutionPaths(txn).Any(HasDuplicateKey) ? StoreError.DuplicateKey : null);

    public static bool Passes(KeyValue entry, RangeRequest request) =>
        entry.ModRevision >= request.MinModRevision && entry.CreateRevision >= request.MinCreateRevision
        && (request.MaxModRevision == 0 || entry.ModRevision <= request.MaxModRevision)
        && (request.MaxCreateRevision == 0 || entry.CreateRevision <= request.MaxCreateRevision);

    public static IEnumerable<KeyValue> Sort(IEnumerable<KeyValue> entries, RangeRequest request)
    {
        Func<KeyValue, IComparable> by = request.SortTarget switch
        {
            SortTarget.Version => entry => entry.Version,
            SortTarget.Create => entry => entry.CreateRevision,
            SortTarget.Mod => entry => entry.ModRevision,
            SortTarget.Value => entry => Convert.ToHexString(entry.Value.Span),
            _ => entry => Convert.ToHexString(entry.Key.Span),
        };
        return request.SortOrder == SortOrder.Descend ? entries.OrderByDescending(by) : entries.OrderBy(by);
    }

    public static bool Holds(List<KeyValue> entries, Compare condition)
    {
        if (entries.Count == 0)
            return condition.Target != CompareTarget.Value && Holds(new KeyValue(), condition);
        return entries.TrueForAll(entry => Holds(entry, condition));
    }

    private static bool Holds(KeyValue entry, Compare condition)
    {
        var order = condition.Target switch
        {
            CompareTarget.Value => string.CompareOrdinal(entry.Value.ToStringUtf8(), condition.Value.ToStringUtf8()),
            CompareTarget.Version => entry.Version - condition.Version,
            CompareTarget.Create => entry.CreateRevision - condition.CreateRevision,
            CompareTarget.Mod => entry.ModRevision - condition.ModRevision,
            _ => entry.Lease - condition.Lease,
        };
        return condition.Result switch
        {
            CompareResult.Equal => order == 0,
            CompareResult.NotEqual => order != 0,
            CompareResult.Greater => order > 0,
            _ => order < 0,
        };
    }

    private static IEnumerable<RequestOp> AllIn(TxnRequest txn) =>
        txn.Success.Concat(txn.Failure).SelectMany(
            operation => operation.RequestCase == RequestOp.RequestOneofCase.RequestTxn ? AllIn(operation.RequestTxn) : [operation]);

    /// <summary>Returns every sequence of operations that the transaction could execute, for any outcome of its conditions.</summary>
    private static IEnumerable<RequestOp[]> ExecutionPaths(TxnRequest txn) =>
        ExecutionPaths([.. txn.Success]).Concat(ExecutionPaths([.. txn.Failure]));

    private static IEnumerable<RequestOp[]> ExecutionPaths(RequestOp[] operations)
    {
        if (operations.Length == 0)
            return [[]];
        var first = operations[0].RequestCase == RequestOp.RequestOneofCase.RequestTxn
            ? ExecutionPaths(operations[0].RequestTxn)
            : [[operations[0]]];
        return first.SelectMany(path => ExecutionPaths(operations[1..]).Select(rest => (RequestOp[])[.. path, .. rest]));
    }

    private static bool HasDuplicateKey(RequestOp[] path)
    {
        foreach (var put in path.Select(operation => operation.RequestPut).Where(put => put is not null))
        {
            if (path.Count(operation => Touches(operation, put.Key)) > 1)
                return true;
        }

        return false;
    }

    private static bool Touches(RequestOp operation, ByteString key) =>
        operation.RequestPut is { } put ? put.Key == key
            : operation.RequestDeleteRange is { } deletion
                && IsIn(key.ToStringUtf8(), deletion.Key.ToStringUtf8(), deletion.RangeEnd.ToStringUtf8());
}
