using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>A shard's reply to a command or a query for an aggregate that it does not serve: nothing was done.</summary>
/// <param name="Shard">The shard to ask next; zero while the slice is on its way, or if it never was here.</param>
/// <param name="IsQuery">Whether it was a query. Then a replica may have answered that is behind.</param>
internal sealed record WrongShard(int Shard, bool IsQuery = false) : IRegionMessage;

/// <summary>
/// To a shard: who serves this slice? The reply is an <see cref="WrongShard"/>, which may name the shard itself. It is a command, so that its answer comes behind
/// those to all commands that were sent before it.
/// </summary>
internal sealed record GetSliceOwner(int Slice) : IRegionMessage;
