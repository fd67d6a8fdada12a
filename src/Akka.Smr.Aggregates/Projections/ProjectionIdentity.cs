using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The properties of a projection that are fixed while it runs.</summary>
/// <param name="Name">See <see cref="SqlProjectionBase.Name"/>.</param>
/// <param name="Version">See <see cref="SqlProjectionBase.Version"/>.</param>
/// <param name="Source">The name of the region or the group, or the result of <see cref="SourceOf"/>.</param>
/// <param name="IsOfRegion">True if the source is a region.</param>
/// <param name="AcceptsTrimmedFeed">See <see cref="SqlProjectionBase.AcceptsTrimmedFeed"/>.</param>
internal sealed record ProjectionIdentity(string Name, int Version, string Source, bool IsOfRegion, bool AcceptsTrimmedFeed = false)
{
    private const int MaxNameLength = 64;
    private const string Separator = ", ";

    /// <summary>See <see cref="SqlProjection.IsOrdered"/>.</summary>
    public bool IsOrdered { get; init; } = true;

    /// <summary>The sorted names of the regions, or the name of the group.</summary>
    public IReadOnlyList<string> SourceNames => NamesIn(Source);

    /// <summary>See <see cref="EventSubscriber.StartAt"/>; null for a projection into SQL.</summary>
    public StartAt? StartAt { get; init; }

    public bool IsSubscriber => StartAt is not null;

    /// <summary>The start of a sentence about the projection.</summary>
    public string Subject => $"The {(IsSubscriber ? "subscriber" : "projection")} \"{Name}\"";

    /// <summary>The name of its subscription in each feed. New shards inherit it, and a purge reports it.</summary>
    public string Subscription => CopySubscription.NameForProjection(Name);

    public static ProjectionIdentity Of(SqlProjectionBase projection, string source) =>
        new(projection.Name, projection.Version, source, projection is SqlProjection, projection.AcceptsTrimmedFeed)
        {
            IsOrdered = projection is not SqlProjection { IsOrdered: false },
        };

    public static ProjectionIdentity Of(EventSubscriber subscriber, string source) =>
        new(subscriber.Name, Version: 1, source, IsOfRegion: true, subscriber.AcceptsTrimmedFeed)
        {
            IsOrdered = subscriber.IsOrdered,
            StartAt = subscriber.StartAt,
        };

    /// <summary>Returns the <see cref="Source"/> for some regions. Their order does not matter.</summary>
    public static string SourceOf(IEnumerable<string> regions)
    {
        ArgumentNullException.ThrowIfNull(regions);
        List<string> names = [.. regions.Distinct().Order(StringComparer.Ordinal)];
        return names.Count == 0 || names.Exists(string.IsNullOrEmpty)
            ? throw new ArgumentException("Name at least one region, and pass no empty name.", nameof(regions))
            : string.Join(Separator, names);
    }

    /// <summary>Reverses <see cref="SourceOf"/>.</summary>
    public static string[] NamesIn(string source) => source.Split(Separator);

    public static void CheckName(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (name.Length > MaxNameLength || !name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.'))
        {
            throw new ArgumentException(
                $"\"{name}\" is not a valid name of a projection. Use up to {MaxNameLength} letters, digits, '-', '_' and '.'.",
                nameof(name));
        }
    }
}
