using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Errors;

/// <summary>Maps the store's failures to etcd's errors.</summary>
internal static class Failures
{
    /// <summary>Returns the gRPC status for a failure.</summary>
    public static Status StatusOf(Exception failure) => failure switch
    {
        RpcException rpc => rpc.Status,
        StoreRefusedException refused when AccessFailures.ByCode.TryGetValue(refused.Code, out var status) => status,
        RevisionCompactedException => EtcdError.Compacted,
        StoreRefusedException refused => StatusOf(refused),
        SmrRejectedException rejected => StatusOf(rejected),

        // Clients retry after a timeout, but the reply would be too large again.
        SmrUnknownOutcomeException { Reason: UnknownReason.UnreadableReply } tooLarge =>
            new Status(StatusCode.ResourceExhausted, tooLarge.Message),
        SmrUnknownOutcomeException => EtcdError.TimedOut,
        OperationCanceledException => new Status(StatusCode.Cancelled, "context canceled"),
        _ => new Status(StatusCode.Unknown, failure.Message),
    };

    private static Status StatusOf(StoreRefusedException refused) => refused.Code switch
    {
        StoreError.Compacted => EtcdError.Compacted,
        StoreError.FutureRevision => EtcdError.FutureRevision,
        StoreError.SessionNotFound => EtcdError.LeaseNotFound,
        StoreError.SessionExists => EtcdError.LeaseExists,
        StoreError.TimeToLiveTooLarge => EtcdError.TimeToLiveTooLarge,
        StoreError.KeyNotFound => EtcdError.KeyNotFound,
        StoreError.DuplicateKey => EtcdError.DuplicateKey,
        StoreError.EmptyKey => EtcdError.EmptyKey,
        StoreError.ValueProvided => EtcdError.ValueProvided,
        StoreError.LeaseProvided => EtcdError.LeaseProvided,
        StoreError.TooMany => EtcdError.TooManyRequests,
        StoreError.TooExpensive => new Status(StatusCode.ResourceExhausted, refused.Message),
        StoreError.Invalid => new Status(StatusCode.InvalidArgument, refused.Message),
        _ => new Status(StatusCode.FailedPrecondition, refused.Message),
    };

    private static Status StatusOf(SmrRejectedException rejected) => rejected.Reason switch
    {
        SmrRejection.NoLeader => EtcdError.NoLeader,
        SmrRejection.Overloaded when rejected.Code is ReasonCode.FullDisk or ReasonCode.FullMemory => EtcdError.NoSpace,
        SmrRejection.Overloaded => EtcdError.TooManyRequests,
        SmrRejection.TooLarge => EtcdError.RequestTooLarge,
        SmrRejection.NodeLeaving => EtcdError.Stopped,

        // Like a standby, a learner serves only serializable reads. etcd's client answers this error by trying its other endpoints.
        SmrRejection.NotPrimary => EtcdError.NotSupportedForLearner,
        _ => new Status(StatusCode.Unavailable, rejected.Message),
    };
}
