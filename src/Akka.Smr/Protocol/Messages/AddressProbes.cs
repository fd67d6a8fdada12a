namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// How long a member's old address is asked before the member counts as moved: about one election timeout. Probes are counted instead
/// of time, so that a pause of the asking process is not taken for silence.
/// </summary>
internal static class AddressProbes
{
    /// <summary>The number of probes that must stay unanswered.</summary>
    public const int Count = 4;

    /// <summary>Returns the time between two probes. Its bounds leave time to open a connection, and keep a move short.</summary>
    public static TimeSpan Interval(GroupSettings settings) => TimeSpan.FromTicks(Math.Clamp(
        settings.Raft.ElectionTimeoutMax.Ticks / Count, 2 * settings.IntroductionInterval.Ticks, 10 * settings.IntroductionInterval.Ticks));
}
