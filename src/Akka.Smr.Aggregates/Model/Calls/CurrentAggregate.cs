using Akka.Smr.Aggregates;

namespace Akka.Smr.Calls;

/// <summary>The aggregate whose command or query is being handled, as it was before that command. See <c>this.Current()</c>.</summary>
public sealed class CurrentAggregate
{
    internal CurrentAggregate(AggregateVersion version, IReadOnlyDictionary<string, string> metadata)
    {
        Version = version;
        Metadata = metadata;
    }

    /// <summary>The aggregate's version. In a transaction, it includes the earlier steps.</summary>
    public AggregateVersion Version { get; }

    /// <summary>True if the aggregate has at least one event, and has not ended since.</summary>
    public bool Exists => Version != AggregateVersion.None;

    /// <summary>The metadata of the command. It is empty for a query, and for a command that was sent to the region's actor.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; }
}
