using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>A shard's reply to a command or query for an aggregate that it does not serve. The request was not executed.</summary>
/// <param name="Shard">The shard to try next; zero if the slice is in transit or was never here.</param>
/// <param name="IsQuery">True for a query, which a lagging replica may have answered.</param>
internal sealed record WrongShard(int Shard, bool IsQuery = false) : IRegionMessage
{
    /// <summary>
    /// True if the shard serves the aggregate, but a transaction has locked it. A node that does not know this property repeats its query.
    /// </summary>
    [OmittedWhileEmpty]
    public bool IsLocked { get; init; }
}

/// <summary>
/// Asks a shard which shard serves a slice. The reply is a <see cref="WrongShard"/>, which may name the shard itself. It is a command, so
/// that its reply arrives after the replies to all earlier commands.
/// </summary>
internal sealed record GetSliceOwner(int Slice) : IRegionMessage;
