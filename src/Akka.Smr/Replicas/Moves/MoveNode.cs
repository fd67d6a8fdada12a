using Akka.Smr.Model;

namespace Akka.Smr.Replicas.Moves;

/// <summary>A member or a spare, as <see cref="MembershipRules"/> sees it.</summary>
/// <param name="Name">The member's name. A spare with new storage may have the name of a member.</param>
/// <param name="Role">Its place in the configuration.</param>
internal sealed record MoveNode(string Name, MoveRole Role)
{
    public Contact Contact { get; init; }

    /// <summary>The departure that the node itself reports. A silent node reports none.</summary>
    public DepartureStage Departure { get; init; }

    /// <summary>For a learner: true if it has the state, the log and all events.</summary>
    public bool HasCaughtUp { get; init; }

    /// <summary>For a voter: see <see cref="Model.Health.MemberStatusSurvey.CanRemove"/>.</summary>
    public bool CanRemove { get; init; }

    public bool IsLeader { get; init; }

    public string Zone { get; init; } = "";

    public bool IsLive => Contact == Contact.Live;

    public bool IsLeaving => Departure != DepartureStage.Staying;

    /// <summary>True if the node can take over from another.</summary>
    public bool IsAvailable => IsLive && !IsLeaving;

    /// <summary>True if a voter needs no replacement. Silence alone is not enough for one.</summary>
    public bool IsKept => Contact != Contact.Lost && !IsLeaving;
}

internal enum MoveRole : byte
{
    Spare,
    Learner,
    Voter,
}

internal enum Contact : byte
{
    Live,
    Silent,

    /// <summary>The member has been silent for so long that it is replaced.</summary>
    Lost,
}

/// <summary>One change of a group's configuration.</summary>
internal sealed record MoveStep(MoveKind Kind, MoveNode Node)
{
    /// <summary>A silent voter that the same change removes, because the others would have no live majority with it.</summary>
    public MoveNode? AlsoRemoved { get; init; }
}

internal enum MoveKind : byte
{
    AddLearner,
    Promote,
    Remove,
}
