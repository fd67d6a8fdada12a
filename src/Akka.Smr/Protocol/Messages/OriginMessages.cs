using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Messages;

/// <summary>To the store of a region's origin: keep this one, unless the node has stored one already. There is no reply.</summary>
internal sealed record StoreOrigin(string Origin) : ILocalMessage;

/// <summary>From the store of a region's origin to its parent: the result of an attempt to read it. A failed one is repeated.</summary>
/// <param name="Origin">The origin; null if none is stored, or if it could not be read.</param>
internal sealed record OriginRead(string? Origin) : ILocalMessage;
