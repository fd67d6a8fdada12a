using System.Net.Sockets;
using Akka.Smr.Retries;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The consecutive attempts, of any nodes, that have failed at one position of a projection.</summary>
/// <param name="Attempts">Their number.</param>
/// <param name="Since">The UTC ticks at which the first one has failed.</param>
/// <param name="IsLasting">True if a further retry is unlikely to succeed soon, so that a wait reports the failure.</param>
internal sealed record FailureStreak(long Attempts, long Since, bool IsLasting)
{
    private const int MinAttempts = 3;

    private static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(3);

    /// <summary>Adds a failed attempt. A failure that usually ends by itself is lasting only after <c>max-lag</c>.</summary>
    public static FailureStreak After(FailureStreak? previous, Exception failure, long now, TimeSpan maxLag)
    {
        var attempts = (previous?.Attempts ?? 0) + 1;
        var since = previous?.Since ?? now;
        var patience = IsTemporary(failure) && maxLag > MinDuration ? maxLag : MinDuration;
        return new FailureStreak(attempts, since, IsLasting: attempts >= MinAttempts && now - since >= patience.Ticks);
    }

    /// <summary>Returns true for an outage of a database, a region or another service, and for an event that awaits a rollout.</summary>
    public static bool IsTemporary(Exception failure) => SqlErrors.IsTemporary(failure)
        || SqlErrors.CausesOf(failure).Any(static cause => cause.IsTransient()
            || cause is NewerEventException or SmrUnknownOutcomeException or IOException or SocketException or HttpRequestException);
}
