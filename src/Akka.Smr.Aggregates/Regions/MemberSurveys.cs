using Akka.Actor;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Model.Health;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Starts a <see cref="MemberStatusSurvey"/> through a group's proxy.</summary>
internal static class MemberSurveys
{
    /// <summary>
    /// Queries every member, because some may be down. The requester receives one <see cref="RequestCompleted"/> about the survey per
    /// member.
    /// </summary>
    public static MemberStatusSurvey Start(IActorRef group, IReadOnlyList<string> members, IActorRef replyTo)
    {
        var survey = new MemberStatusSurvey(members.Count);
        foreach (var address in members)
            group.RequestStatus(address, new ActorCompletion(replyTo, survey));
        return survey;
    }
}
