using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf.Collections;

namespace Akka.Smr.Coordination.Store;

/// <summary>Validates a transaction independently of the store's state. As in etcd, both branches are checked.</summary>
internal static class TransactionRules
{
    private static readonly StoreError Duplicate = new(StoreError.DuplicateKey, "A transaction must not change the same key twice.");

    /// <summary>Returns an error if the transaction is invalid; otherwise null.</summary>
    public static StoreError? Check(TxnRequest txn) =>
        CheckMessage(txn) is { } error ? error
            : IsSimple(txn.Success) && IsSimple(txn.Failure) ? null
            : Collect(txn.Success, new WriteSet()) ?? Collect(txn.Failure, new WriteSet());

    /// <summary>Returns true if the transaction contains no writes.</summary>
    public static bool IsReadOnly(TxnRequest txn) => IsReadOnly(txn.Success) && IsReadOnly(txn.Failure);

    private static bool IsReadOnly(RepeatedField<RequestOp> operations) =>
        operations.All(operation => operation.RequestCase switch
        {
            RequestOp.RequestOneofCase.RequestRange => true,
            RequestOp.RequestOneofCase.RequestTxn => IsReadOnly(operation.RequestTxn),
            _ => false,
        });

    private static bool IsSimple(RepeatedField<RequestOp> operations) =>
        operations.Count == 0 || (operations.Count == 1 && operations[0].RequestCase != RequestOp.RequestOneofCase.RequestTxn);

    private static StoreError? CheckMessage(TxnRequest txn)
    {
        foreach (var condition in txn.Compare)
        {
            if (condition.Key.IsEmpty)
                return StoreError.OfEmptyKey;
            if (!Enum.IsDefined(condition.Result) || !Enum.IsDefined(condition.Target))
                return new StoreError(StoreError.Invalid, "A condition uses a comparison that this version does not support.");
        }

        return CheckMessages(txn.Success) ?? CheckMessages(txn.Failure);
    }

    private static StoreError? CheckMessages(RepeatedField<RequestOp> operations)
    {
        foreach (var operation in operations)
        {
            var error = operation.RequestCase switch
            {
                RequestOp.RequestOneofCase.RequestRange => RangeReader.Check(operation.RequestRange),
                RequestOp.RequestOneofCase.RequestPut => PutRules.Check(operation.RequestPut),
                RequestOp.RequestOneofCase.RequestDeleteRange => operation.RequestDeleteRange.Key.IsEmpty ? StoreError.OfEmptyKey : null,
                RequestOp.RequestOneofCase.RequestTxn => CheckMessage(operation.RequestTxn),
                _ => new StoreError(StoreError.KeyNotFound, "An operation is empty, or this version does not support it."),
            };
            if (error is not null)
                return error;
        }

        return null;
    }

    private static StoreError? Collect(RepeatedField<RequestOp> operations, WriteSet writeSet)
    {
        foreach (var operation in operations)
        {
            var isFirst = true;
            switch (operation.RequestCase)
            {
                case RequestOp.RequestOneofCase.RequestPut:
                    isFirst = writeSet.TryPut(operation.RequestPut.Key);
                    break;
                case RequestOp.RequestOneofCase.RequestDeleteRange:
                    isFirst = writeSet.TryDelete(KeyBounds.Of(operation.RequestDeleteRange.Key, operation.RequestDeleteRange.RangeEnd));
                    break;
                case RequestOp.RequestOneofCase.RequestTxn:
                    var (then, otherwise) = (new WriteSet(), new WriteSet());
                    if ((Collect(operation.RequestTxn.Success, then) ?? Collect(operation.RequestTxn.Failure, otherwise)) is { } error)
                        return error;
                    then.MergeAlternative(otherwise);
                    isFirst = writeSet.TryJoin(then);
                    break;
            }

            if (writeSet.HasTooManyRanges)
                return new StoreError(StoreError.TooMany, "The transaction deletes too many ranges.");
            if (!isFirst)
                return Duplicate;
        }

        return null;
    }
}
