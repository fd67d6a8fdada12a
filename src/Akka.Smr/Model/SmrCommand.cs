using Akka.Actor;

namespace Akka.Smr;

/// <summary>
/// A command in a session that the caller manages, sent to a group's ref with <c>Tell</c> or <c>Ask</c>. It is applied at most once,
/// however often and through whichever nodes it is sent, and every retry gets the original reply. This makes it safe to retry a command
/// whose outcome is unknown, including after the caller's own <c>Ask</c> timeout. Without it or a <see cref="SmrKeyedCommand"/>, <em>both
/// attempts may be applied</em>.
/// <para>Sequence number 1 opens the session. The group remembers the session's latest numbers, up to half of
/// <c>sessions.window-commands</c> (512 by default). Within that distance of the highest number used, commands may be retried and may
/// arrive out of order. An older number is answered with <see cref="UnknownReason.StaleSequence"/>.</para>
/// <para>A session expires after <c>sessions.expire-after</c> without a command. Its further commands are answered with
/// <see cref="UnknownReason.SessionExpired"/>. The latest replies are cached, up to <c>sessions.max-reply-bytes</c> for all sessions
/// together. A retry whose reply was evicted is answered with <see cref="UnknownReason.UnreadableReply"/>, which means that the command was
/// applied exactly once.</para>
/// </summary>
/// <param name="Message">The command itself.</param>
/// <param name="Session">
/// The session's name, which the caller chooses and must never reuse. At most <c>sessions.max-name-bytes</c> in UTF-8.
/// </param>
/// <param name="Sequence">The command's sequence number. It starts at 1 and increases by one with each command.</param>
public sealed record SmrCommand(object Message, string Session, long Sequence) : INoSerializationVerificationNeeded;

/// <summary>A query with an explicit consistency level, sent to a group's ref with <c>Tell</c> or <c>Ask</c>.</summary>
/// <param name="Message">The query itself.</param>
/// <param name="Consistency">The consistency level.</param>
public sealed record SmrQuery(object Message, ReadConsistency Consistency) : INoSerializationVerificationNeeded;

/// <summary>A query that accepts bounded staleness, sent to a group's ref with <c>Tell</c> or <c>Ask</c>.</summary>
/// <param name="Message">The query itself.</param>
/// <param name="Bound">The staleness limit.</param>
public sealed record SmrBoundedQuery(object Message, ReadBound Bound) : INoSerializationVerificationNeeded
{
    /// <summary>The staleness limit.</summary>
    public ReadBound Bound { get; init; } = Bound ?? throw new ArgumentNullException(nameof(Bound));
}
