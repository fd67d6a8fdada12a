using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Errors;

/// <summary>etcd's errors. Its clients compare both the code and the text, so they must match exactly.</summary>
internal static class EtcdError
{
    public static readonly Status EmptyKey = new(StatusCode.InvalidArgument, "etcdserver: key is not provided");
    public static readonly Status KeyNotFound = new(StatusCode.InvalidArgument, "etcdserver: key not found");
    public static readonly Status ValueProvided = new(StatusCode.InvalidArgument, "etcdserver: value is provided");
    public static readonly Status LeaseProvided = new(StatusCode.InvalidArgument, "etcdserver: lease is provided");
    public static readonly Status TooManyOperations = new(StatusCode.InvalidArgument, "etcdserver: too many operations in txn request");
    public static readonly Status DuplicateKey = new(StatusCode.InvalidArgument, "etcdserver: duplicate key given in txn request");
    public static readonly Status InvalidSortOption = new(StatusCode.InvalidArgument, "etcdserver: invalid sort option");
    public static readonly Status RequestTooLarge = new(StatusCode.InvalidArgument, "etcdserver: request is too large");
    public static readonly Status Compacted = new(StatusCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted");
    public static readonly Status FutureRevision = new(StatusCode.OutOfRange, "etcdserver: mvcc: required revision is a future revision");
    public static readonly Status TooManyRequests = new(StatusCode.ResourceExhausted, "etcdserver: too many requests");
    public static readonly Status NoSpace = new(StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded");
    public static readonly Status BadTransferee = new(StatusCode.FailedPrecondition, "etcdserver: bad leader transferee");

    public static readonly Status LeaseNotFound = new(StatusCode.NotFound, "etcdserver: requested lease not found");
    public static readonly Status LeaseExists = new(StatusCode.FailedPrecondition, "etcdserver: lease already exists");
    public static readonly Status TimeToLiveTooLarge = new(StatusCode.OutOfRange, "etcdserver: too large lease TTL");

    public static readonly Status UserEmpty = new(StatusCode.InvalidArgument, "etcdserver: user name is empty");
    public static readonly Status AuthenticationFailed = new(
        StatusCode.InvalidArgument, "etcdserver: authentication failed, invalid user ID or password");
    public static readonly Status AuthenticationNotEnabled = new(
        StatusCode.FailedPrecondition, "etcdserver: authentication is not enabled");
    public static readonly Status InvalidToken = new(StatusCode.Unauthenticated, "etcdserver: invalid auth token");

    public static readonly Status NoLeader = new(StatusCode.Unavailable, "etcdserver: no leader");
    public static readonly Status TimedOut = new(StatusCode.Unavailable, "etcdserver: request timed out");
    public static readonly Status Stopped = new(StatusCode.Unavailable, "etcdserver: server stopped");
    public static readonly Status NotSupportedForLearner = new(StatusCode.FailedPrecondition, "etcdserver: rpc not supported for learner");
}
