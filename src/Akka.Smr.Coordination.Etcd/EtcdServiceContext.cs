using Akka.Event;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Members;
using Akka.Smr.Coordination.Etcd.Services;
using Akka.Smr.Coordination.Etcd.Settings;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Observability;

namespace Akka.Smr.Coordination.Etcd;

/// <summary>The state that all gRPC services of one actor system share.</summary>
/// <param name="Settings">The settings and limits.</param>
/// <param name="Store">The store that is served.</param>
/// <param name="Members">The members of the store's group.</param>
/// <param name="Users">Authenticates clients.</param>
/// <param name="Access">The stored users, roles and permissions.</param>
/// <param name="Log">The logger for unexpected failures.</param>
/// <param name="Stopping">Cancelled when this node stops serving, which ends all streams.</param>
internal sealed record EtcdServiceContext(EtcdSettings Settings, GroupStore Store, GroupMembers Members, Users Users, AccessStore Access,
    ILoggingAdapter Log, CancellationToken Stopping) : IDisposable
{
    public required AuditTrail Audit { get; init; }

    /// <summary>Creates a header with the current revision, for a response that took several steps.</summary>
    public async Task<ResponseHeader> HeaderNow(CancellationToken cancellationToken) =>
        await Members.CompleteHeader(new ResponseHeader { Revision = await Store.Revision(cancellationToken).ConfigureAwait(false) })
            .ConfigureAwait(false);

    public void Dispose()
    {
        Store.Dispose();
        Users.Dispose();
        Access.Dispose();
    }
}
