using Akka.Smr.StateMachines;

namespace Akka.Smr.Coordination.Protos;

/// <summary>A request that the store checks against its principal's permissions, in the same step in which it runs the request.</summary>
internal interface IGuardedRequest
{
    /// <summary>Null for a trusted request.</summary>
    Principal? Principal { get; set; }
}

internal partial class RangeRequest : IGuardedRequest;

internal partial class PutRequest : IGuardedRequest;

internal partial class DeleteRangeRequest : IGuardedRequest;

internal partial class TxnRequest : IGuardedRequest;

internal partial class CompactionRequest : IGuardedRequest;

internal partial class OpenSession : IGuardedRequest;

internal partial class KeepAlive : IGuardedRequest;

internal partial class CloseSession : IGuardedRequest;

internal partial class GetSessions : IGuardedRequest;

internal partial class GetStoreStatus : IGuardedRequest;

// A revocation must also work on a full disk.
internal partial class ChangeAccess : IStoreMessage, IGuardedRequest, IReserveUser;
