using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Retries;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Node;

/// <summary>To the guardian: run a <see cref="ReplicaSurvey"/>.</summary>
/// <param name="Replicas">The replicas to ask.</param>
/// <param name="Caller">Receives the list of the statuses that have arrived in time.</param>
internal sealed record SurveyReplicas(IReadOnlyList<(string Group, Address Node)> Replicas, RequestCompletion Caller) : ILocalMessage;

/// <summary>Asks replicas of any groups for their status. It needs no proxies, and wakes no group.</summary>
internal sealed class ReplicaSurvey(SurveyReplicas request) : Survey<(string Group, Address Node)>(request.Caller, Timeout * 2, Timeout)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly HashSet<(string Group, Address Node)> _awaited = [.. request.Replicas];
    private readonly List<GroupStatus> _statuses = [];
    private readonly Address _own = ((ExtendedActorSystem)Context.System).Provider.DefaultAddress;

    protected override IEnumerable<(string Group, Address Node)> Awaited => request.Replicas.Where(_awaited.Contains);

    protected override bool IsComplete => _awaited.Count == 0;

    public static Props Props(SurveyReplicas request) => Actor.Props.Create(() => new ReplicaSurvey(request));

    public static async Task<List<GroupStatus>> Run(Smr smr, IReadOnlyList<(string Group, Address Node)> replicas)
    {
        var caller = new TaskRequestCompletion<List<GroupStatus>>(Continuations.In(smr.System));
        smr.Guardian.Tell(new SurveyReplicas(replicas, caller), ActorRefs.NoSender);
        await Task.WhenAny(caller.Result, smr.System.WhenTerminated).ConfigureAwait(false);
        return caller.Result.IsCompleted ? (await caller.Result.ConfigureAwait(false)).ValueOrThrow() : [];
    }

    protected override void Ask((string Group, Address Node) node) =>
        Context.ActorSelection(GroupPaths.ReplicaAt(node.Node, node.Group)).Tell(GetStatus.Instance, Self);

    protected override void OnReply(object message)
    {
        if (message is not StatusReport { Status: var status })
            Unhandled(message);
        else if (_awaited.Remove((status.Group, Sender.Path.Address.HasGlobalScope ? Sender.Path.Address : _own)))
            _statuses.Add(status);
    }

    protected override object Conclude() => _statuses;
}
