using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>Rejects the requests that etcd rejects before they reach the store, and identifies serializable reads.</summary>
internal static class Requests
{
    /// <summary>The deepest nesting whose reply stays within protobuf's limit of 100 levels. Each transaction takes two.</summary>
    private const int MaxNesting = 48;

    /// <summary>The refusal of a transaction that is nested too deeply.</summary>
    public static Status TooDeep { get; } = new(
        StatusCode.InvalidArgument,
        $"The request was not applied: its transactions are nested more than {MaxNesting} deep, which is the limit. Flatten or split it.");

    public static void Check(RangeRequest request)
    {
        Require(!request.Key.IsEmpty, EtcdError.EmptyKey);
        Require(Enum.IsDefined(request.SortOrder) && Enum.IsDefined(request.SortTarget), EtcdError.InvalidSortOption);
    }

    public static void Check(PutRequest request)
    {
        Require(!request.Key.IsEmpty, EtcdError.EmptyKey);
        Require(!request.IgnoreValue || request.Value.IsEmpty, EtcdError.ValueProvided);
        Require(!request.IgnoreLease || request.Lease == 0, EtcdError.LeaseProvided);
    }

    public static void Check(DeleteRangeRequest request) => Require(!request.Key.IsEmpty, EtcdError.EmptyKey);

    /// <summary>
    /// Validates a transaction. The limit on conditions, and on the operations of each branch, includes those of the enclosing
    /// transactions.
    /// </summary>
    public static void Check(TxnRequest request, int maxOperations, int nesting = 0)
    {
        Require(nesting <= MaxNesting, TooDeep);
        var largest = Math.Max(request.Compare.Count, Math.Max(request.Success.Count, request.Failure.Count));
        Require(largest <= maxOperations, EtcdError.TooManyOperations);
        Require(request.Compare.All(static condition => !condition.Key.IsEmpty), EtcdError.EmptyKey);
        foreach (var operation in request.Success.Concat(request.Failure))
            Check(operation, maxOperations - largest, nesting);
    }

    /// <summary>
    /// Returns true if the transaction consists only of serializable reads. One without operations only compares, and must see the current
    /// state.
    /// </summary>
    public static bool IsSerializable(TxnRequest request)
    {
        var operations = request.Success.Concat(request.Failure).ToList();
        return operations.Count > 0 && operations.All(static operation => operation.RequestCase switch
        {
            RequestOp.RequestOneofCase.RequestRange => operation.RequestRange.Serializable,
            RequestOp.RequestOneofCase.RequestTxn => IsSerializable(operation.RequestTxn),
            _ => false,
        });
    }

    private static void Check(RequestOp operation, int maxOperations, int nesting)
    {
        switch (operation.RequestCase)
        {
            case RequestOp.RequestOneofCase.RequestRange:
                Check(operation.RequestRange);
                break;
            case RequestOp.RequestOneofCase.RequestPut:
                Check(operation.RequestPut);
                break;
            case RequestOp.RequestOneofCase.RequestDeleteRange:
                Check(operation.RequestDeleteRange);
                break;
            case RequestOp.RequestOneofCase.RequestTxn:
                Check(operation.RequestTxn, maxOperations, nesting + 1);
                break;
            default:
                // etcd returns this error for an empty operation.
                throw new RpcException(EtcdError.KeyNotFound);
        }
    }

    private static void Require(bool condition, Status otherwise)
    {
        if (!condition)
            throw new RpcException(otherwise);
    }
}
