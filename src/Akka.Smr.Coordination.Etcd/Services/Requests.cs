using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>Turns away what etcd does, before the store is asked, and tells apart what only reads.</summary>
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

    /// <summary>A transaction may have so many conditions, or operations on either side, together with those that it lies in.</summary>
    public static void Check(TxnRequest request, int maxOperations, int nesting = 0)
    {
        Require(nesting <= MaxNesting, TooDeep);
        var most = Math.Max(request.Compare.Count, Math.Max(request.Success.Count, request.Failure.Count));
        Require(most <= maxOperations, EtcdError.TooManyOperations);
        Require(request.Compare.All(static condition => !condition.Key.IsEmpty), EtcdError.EmptyKey);
        foreach (var operation in request.Success.Concat(request.Failure))
            Check(operation, maxOperations - most, nesting);
    }

    /// <summary>Whether all that it reads may be old. One that reads nothing compares, which must be with what is so now.</summary>
    public static bool MayBeOld(TxnRequest request)
    {
        var operations = request.Success.Concat(request.Failure).ToList();
        return operations.Count > 0 && operations.All(static operation => operation.RequestCase switch
        {
            RequestOp.RequestOneofCase.RequestRange => operation.RequestRange.Serializable,
            RequestOp.RequestOneofCase.RequestTxn => MayBeOld(operation.RequestTxn),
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
                // So does etcd call an operation that is none.
                throw new RpcException(EtcdError.KeyNotFound);
        }
    }

    private static void Require(bool isRight, Status otherwise)
    {
        if (!isRight)
            throw new RpcException(otherwise);
    }
}
