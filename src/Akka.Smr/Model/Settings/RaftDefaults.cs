using Akka.Smr.Raft;

namespace Akka.Smr.Model.Settings;

/// <summary>The defaults in which a group differs from the core, and the values of <c>auto</c>.</summary>
internal static class RaftDefaults
{
    public static RaftOptions Options { get; } = new()
    {
        CommitNewsDelay = TimeSpan.FromMilliseconds(10),
        MaxAppendHold = TimeSpan.FromMilliseconds(10),
        SpareFollowerDelay = TimeSpan.FromMilliseconds(10),
        SleepAfter = TimeSpan.FromSeconds(10),
    };

    /// <summary>A group that shortens its commit notifications needs followers without a lag.</summary>
    public static TimeSpan SpareFollowerDelay(TimeSpan commitNewsDelay) =>
        commitNewsDelay < Options.CommitNewsDelay ? TimeSpan.Zero : Options.SpareFollowerDelay;

    /// <summary>Only heartbeats renew a lease.</summary>
    public static TimeSpan SleepAfter(bool hasLease) => hasLease ? TimeSpan.Zero : Options.SleepAfter;
}
