using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Clients;

/// <summary>
/// Measures the entries (key plus value) that a command puts. One that does not fit in a reply needs <see cref="LargeCommands"/>.
/// </summary>
internal static class EntrySize
{
    /// <summary>Returns the size of the largest entry in bytes, or zero if the command puts none.</summary>
    public static int Largest(IMessage command) => command switch
    {
        PutRequest put => put.Key.Length + put.Value.Length,
        PutNext put => put.Prefix.Length + put.Value.Length,
        TxnRequest txn => txn.Success.Concat(txn.Failure).Select(Largest).DefaultIfEmpty().Max(),
        _ => 0,
    };

    private static int Largest(RequestOp operation) => operation.RequestCase switch
    {
        RequestOp.RequestOneofCase.RequestPut => Largest(operation.RequestPut),
        RequestOp.RequestOneofCase.RequestTxn => Largest(operation.RequestTxn),
        _ => 0,
    };
}
