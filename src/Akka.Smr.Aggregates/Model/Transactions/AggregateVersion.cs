using System.Globalization;

namespace Akka.Smr.Aggregates;

/// <summary>
/// Identifies a state of an aggregate. It changes with every event, and survives splits, merges and moves. The default value stands for an
/// aggregate without events.
/// </summary>
/// <param name="Incarnation">
/// Distinguishes the aggregate from earlier ones that had the same id and have ended. It also changes with the first event after a restore,
/// a recovery or a promotion, so that a version whose event was lost never matches another state.
/// </param>
/// <param name="Sequence">The sequence number of the aggregate's last event.</param>
public readonly record struct AggregateVersion(long Incarnation, long Sequence)
{
    /// <summary>The version of an aggregate that has no events yet, or that has ended.</summary>
    public static AggregateVersion None => default;

    /// <summary>Reads the result of <see cref="ToString"/>. It may be in double quotes, as in an HTTP <c>If-Match</c> header.</summary>
    /// <exception cref="FormatException">The text is not a version.</exception>
    public static AggregateVersion Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return TryParse(text, out var version)
            ? version
            : throw new FormatException($"'{text}' is not the version of an aggregate. Pass a text such as '12.3' or 'none'.");
    }

    /// <summary>Like <see cref="Parse"/>, but returns false if the text is not a version.</summary>
    public static bool TryParse(string? text, out AggregateVersion version)
    {
        version = None;
        var bare = text.AsSpan() is ['"', .. var quoted, '"'] ? quoted : text.AsSpan();
        var dot = bare.IndexOf('.');
        if (dot < 0)
            return bare is "none";
        if (!long.TryParse(bare[..dot], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var incarnation)
            || !long.TryParse(bare[(dot + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var sequence) || sequence == 0)
            return false;
        version = new AggregateVersion(incarnation, sequence);
        return true;
    }

    /// <inheritdoc />
    public override string ToString() => this == None ? "none" : FormattableString.Invariant($"{Incarnation}.{Sequence}");
}
