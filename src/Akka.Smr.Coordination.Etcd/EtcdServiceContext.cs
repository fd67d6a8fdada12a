using Akka.Event;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Members;
using Akka.Smr.Coordination.Etcd.Services;
using Akka.Smr.Coordination.Etcd.Settings;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Etcd;

/// <summary>What all services of one actor system share.</summary>
/// <param name="Settings">Its bounds.</param>
/// <param name="Store">What is served.</param>
/// <param name="Members">Who keeps it.</param>
/// <param name="Users">Who may use it; null if that is not asked here.</param>
/// <param name="Log">For what no client can be told.</param>
/// <param name="Stopping">Cancelled when this node serves no more: streams end then.</param>
internal sealed record EtcdServiceContext(EtcdSettings Settings, GroupStore Store, GroupMembers Members, Users? Users, ILoggingAdapter Log, CancellationToken Stopping) : IDisposable
{
    /// <summary>A header with the newest revision, for an answer that took several steps.</summary>
    public async Task<ResponseHeader> HeaderNow(CancellationToken cancellationToken) =>
        await Members.Complete(new ResponseHeader { Revision = await Store.Revision(cancellationToken).ConfigureAwait(false) }).ConfigureAwait(false);

    public void Dispose() => Users?.Dispose();
}
