namespace Akka.Smr.Model.Health;

/// <summary>Typed access to <see cref="GroupStatus.Role"/>.</summary>
internal static class RoleNames
{
    public const string Leader = "Leader";
    public const string Follower = "Follower";
    public const string Standby = "Standby";
    public const string Recovering = "Recovering";
    public const string Founding = "Founding";
    public const string Resting = "Resting";
    public const string Stopped = "Stopped";

    public static bool IsLeader(this GroupStatus status) => status.Role == Leader;

    /// <summary>Returns true if the replica follows the other site. It then has no leader and is not a member.</summary>
    public static bool IsStandby(this GroupStatus status) => status.Role == Standby;
}
