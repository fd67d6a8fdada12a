namespace Akka.Smr.Runtime;

/// <summary>
/// To a proxy, which passes it on to its local replica: addresses that may belong to the source of a clone, and must not be contacted on
/// the word of a stored configuration or plan. It replaces the previous list.
/// </summary>
internal sealed record AddressesExcluded(IReadOnlyList<string> Addresses) : ILocalMessage;
