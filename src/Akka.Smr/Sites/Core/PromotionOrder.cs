using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>
/// Only the clocks order promotions of two sites that have missed each other. These pure rules record such a pair, and any sign that a
/// clock was wrong. A record with both is <see cref="SiteRecord.IsContested">contested</see>.
/// </summary>
internal static class PromotionOrder
{
    /// <summary>A term is a time in milliseconds, followed by this many bits for the calling node, so that it is unique.</summary>
    public const int NodeBits = 8;

    // To stop one site, and to start and promote the other, takes longer.
    private const long ToleranceMilliseconds = 3000;

    /// <summary>Completes the record of a new call with what the call has seen.</summary>
    public static SiteRecord Begin(SiteRecord next, SiteRecord seen, DateTimeOffset now) => !next.HasNoStandby ? next : next with
    {
        KnownTerm = seen is { IsComplete: false, KnownTerm: { } known } && seen.Primary == next.Primary
            ? Math.Max(known, seen.RivalTerm)
            : seen.Term,
        HasClockFault = IsAhead(next.Term, now),
    };

    /// <summary>Merges another node's record into this node's.</summary>
    /// <param name="own">This node's record.</param>
    /// <param name="heard">The other node's record.</param>
    /// <param name="now">The time on this node's clock.</param>
    /// <param name="sentAt">The time of the message on the other node's clock; null if it is unknown.</param>
    public static SiteRecord Merge(SiteRecord own, SiteRecord heard, DateTimeOffset now, DateTimeOffset? sentAt = null)
    {
        var (record, lower) = (own.Merge(heard), own.Term < heard.Term ? own : heard);
        var rival = !lower.HasNoStandby ? 0 : lower.Primary == record.Primary ? lower.RivalTerm : lower.IsComplete ? lower.Term : 0;

        // The third site and nodes of version 1.1.0 pass a record on without its known term, which a later merge adds.
        var (known, highest) = (record.KnownTerm ?? 0, Math.Max(record.RivalTerm, rival));

        // A clock that goes wrong after both nodes have learned of the rival says nothing about the promotions.
        var isFirstMeeting = own.Term != heard.Term || Math.Min(own.RivalTerm, heard.RivalTerm) < highest;
        return !record.HasNoStandby || highest <= known || !isFirstMeeting ? record : record with
        {
            RivalTerm = highest,
            HasClockFault = record.HasClockFault || (rival > known && lower.HasClockFault) || IsAhead(record.Term, now)
                || (sentAt - now)?.TotalMilliseconds > (record.Term - highest) >> NodeBits,
        };
    }

    private static bool IsAhead(long term, DateTimeOffset now) => (term >> NodeBits) - now.ToUnixTimeMilliseconds() > ToleranceMilliseconds;
}
