using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Messages;

/// <summary>Stores the id of the region's bootstrap, unless the node has one. There is no reply.</summary>
internal sealed record StoreBootstrapId(string BootstrapId) : ILocalMessage;

/// <summary>The result of an attempt to read the id of the region's bootstrap. The store repeats a failed attempt.</summary>
/// <param name="BootstrapId">The bootstrap id; null if none is stored, or if it could not be read.</param>
internal sealed record BootstrapIdRead(string? BootstrapId) : ILocalMessage;
