using Akka.Event;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Protocol.Sites;

/// <summary>The steps by which the leaders of the primary take a <see cref="SiteCut"/>.</summary>
internal enum CutStep : byte
{
    /// <summary>Finds the leader. No leader pauses until all have answered, so a group without one delays no other.</summary>
    Prepare = 0,

    /// <summary>Makes the leader hold back new commands, for at most <c>site.max-pause</c>.</summary>
    Pause = 1,

    /// <summary>Reads the commit index and ends the pause. It fails if the pause has already ended.</summary>
    Cut = 2,

    /// <summary>Ends the pause. It has no answer.</summary>
    Abort = 3,
}

/// <summary>Asks a replica for a step of a cut.</summary>
/// <param name="Id">Identifies the cut.</param>
/// <param name="Step">The step.</param>
/// <param name="Token">The number of the pause; zero for a cut of one group, which needs none.</param>
internal sealed record CutRequest(long Id, CutStep Step, long Token = 0) : ISmrMessage, IDeadLetterSuppression, IReplicaRequest
{
    void IReplicaRequest.Refuse(IRefusingReplica replica)
    {
        if (Step != CutStep.Abort)
            replica.Reply(new CutReply(Id, Step, replica.GroupName, IsDone: false));
    }
}

/// <summary>The answer to a <see cref="CutRequest"/>.</summary>
/// <param name="Id">Identifies the cut.</param>
/// <param name="Step">The step.</param>
/// <param name="Group">The group's name.</param>
/// <param name="IsDone">False if the step has failed.</param>
internal sealed record CutReply(long Id, CutStep Step, string Group, bool IsDone) : ISmrMessage, IDeadLetterSuppression
{
    /// <summary>After <see cref="CutStep.Pause"/>, the number of the pause.</summary>
    public long Token { get; init; }

    /// <summary>After a failure, the leader's address if it is known.</summary>
    public string? Leader { get; init; }

    /// <summary>After <see cref="CutStep.Cut"/>, the group's position.</summary>
    public CutPosition? Position { get; init; }
}
