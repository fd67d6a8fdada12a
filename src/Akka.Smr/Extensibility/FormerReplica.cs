using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Clients;
using Akka.Smr.Clients.Recovery;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Cleanup;

namespace Akka.Smr.Extensibility;

/// <summary>
/// Erases this node's data of a group that has moved away. With the leader's report, it keeps data that the group has lost. It is a
/// component of an actor, which must offer it its messages.
/// </summary>
[ExtensionApi]
internal sealed class FormerReplica(IActorContext owner, string group)
{
    private SurvivorReport? _leader;

    /// <summary>Returns true if a message ends <see cref="Erase"/>. The failure is null if no data remains.</summary>
    public static bool IsResult(object message, out string? failure)
    {
        failure = (message as Erased)?.Failure;
        return message is Erased;
    }

    /// <summary>Asks the members for the leader's report. Pass the result to <see cref="TryTakeReport"/>.</summary>
    public void AskLeader(IActorRef proxy, IReadOnlyList<string> members, RequestCompletion caller)
    {
        var inspect = new RecoveryRequest(group, RecoveryStep.Inspect) { WantsAncestry = true };
        proxy.Tell(new SurveyRequest(inspect, members, IsLeader, caller) { NeedsOnlyOne = true }, ActorRefs.NoSender);
    }

    /// <summary>Returns true if a result has the leader's report.</summary>
    public bool TryTakeReport(in SmrResult<object?> result) =>
        result.Value is List<SurvivorReport> reports && (_leader = reports.Find(IsLeader)) is not null;

    /// <summary>Erases the data in a child of the owner. The owner gets a result, or <see cref="Terminated"/> after a crash.</summary>
    public void Erase(GroupSettings replica)
    {
        try
        {
            owner.Watch(owner.ActorOnSameDispatcher(Smr.Get(owner.System).EraserOf(replica, _leader)));
        }
        catch (ConfigurationException invalid)
        {
            owner.Self.Tell(new Erased(invalid.Message));
        }
    }

    private static bool IsLeader(SurvivorReport report) => report.IsLeader;
}
