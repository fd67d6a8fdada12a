using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>The entries that belong in a response, but were left out of it.</summary>
/// <param name="Entries">The entries, enumerated on demand from an immutable state.</param>
/// <param name="Bytes">Their serialized size, including tags and length prefixes.</param>
internal readonly record struct OmittedEntries(IEnumerable<KeyValue> Entries, long Bytes);
