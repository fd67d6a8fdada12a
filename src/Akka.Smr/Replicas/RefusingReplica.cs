using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Replicas;

/// <summary>Sends the refusal of the current message, which is an <see cref="IReplicaRequest"/>.</summary>
internal sealed class RefusingReplica : IRefusingReplica
{
    private readonly ReplicaContext _host;
    private readonly string? _stage;

    private RefusingReplica(ReplicaContext host, string? stage) => (_host, _stage) = (host, stage);

    public string GroupName => _host.Settings.Name;

    public string Reason => IsDiverged
        ? _host.Health.Divergence!
        : $"The replica is {_stage}: {_host.Health.Detail ?? $"it is not ready yet. {Wait}".TrimEnd()}";

    private string? Wait => _host.Health.SiteWait ?? _host.LocalReplicas.WaitOf(GroupName);

    public bool IsDiverged => _stage is null;

    public static RefusingReplica WithoutCore(ReplicaContext host, string stage) => new(host, stage);

    public static RefusingReplica Diverged(ReplicaContext host) => new(host, stage: null);

    public void Reply(object refusal) => _host.Sender.Tell(refusal, _host.Me);

    public void RefuseAll(IReadOnlyList<Request> requests) => _host.Replies.RefuseAll(requests);
}
