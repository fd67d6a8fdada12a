using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>Serves the requests that need no Raft core while none runs. Otherwise the incarnation has taken them.</summary>
internal sealed class PhaseResponder(ReplicaLifecycle replica)
{
    private ReplicaContext Host => replica.Host;

    private string Stage => replica.Phase.Stage!;

    private GroupStatus Status =>
        replica.LastStatus with { RestoreProgress = ArchiveContext.Of(Host.Context.System).Restores.ProgressOf(Host.Settings.Name) };

    public void Register(MessageRoutes routes)
    {
        routes.On<GetStatus>(_ => Reply(StatusReports.Report(Status, Host.Health, Stage, leader: null, isRunning: false)));
        routes.On<DescribeGroup>(
            _ => MessageBatcher.Of(Host.Context.System).Tell(Host.Sender, Describe(), Host.Me),
            when: request => request.Group == Host.Settings.Name);
        routes.On<WatchLeaders>(_ => Host.Replies.SubscribeLocalProxy(Host.Sender, known: null));
        routes.On<PrepareToLeave>(_ => OnLeaving());
    }

    private GroupDescription Describe() =>
        new(Host.Settings.Name, [], [], null, 0) { Fault = RefusingReplica.WithoutCore(Host, Stage).Reason, Region = Host.Settings.Region };

    private void OnLeaving()
    {
        Host.IsLeaving = true;
        Reply(ReadyToLeave.Instance);
    }

    private void Reply(object reply) => Host.Sender.Tell(reply, Host.Me);
}
