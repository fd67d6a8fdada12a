using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The properties of a projection that are fixed while it runs.</summary>
/// <param name="Name">See <see cref="SqlProjectionBase.Name"/>.</param>
/// <param name="Version">See <see cref="SqlProjectionBase.Version"/>.</param>
/// <param name="Source">The name of the region or the group.</param>
/// <param name="IsOfRegion">True if the source is a region.</param>
/// <param name="AcceptsTrimmedFeed">See <see cref="SqlProjectionBase.AcceptsTrimmedFeed"/>.</param>
internal sealed record ProjectionIdentity(string Name, int Version, string Source, bool IsOfRegion, bool AcceptsTrimmedFeed = false)
{
    private const int MaxNameLength = 64;

    /// <summary>The start of a sentence about the projection.</summary>
    public string Subject => $"The projection \"{Name}\"";

    /// <summary>The name of its subscription in each feed. New shards inherit it, and a purge reports it.</summary>
    public string Subscription => CopySubscription.NameOf($"projection {Name}");

    public static ProjectionIdentity Of(SqlProjectionBase projection, string source) =>
        new(projection.Name, projection.Version, source, projection is SqlProjection, projection.AcceptsTrimmedFeed);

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
