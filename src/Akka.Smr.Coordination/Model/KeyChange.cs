namespace Akka.Smr.Coordination.Keys;

/// <summary>A put or deletion of a key.</summary>
/// <param name="Entry">The key with its new value. For a deletion, the key and the revision of the deletion.</param>
/// <param name="IsDeletion">True if the key was deleted.</param>
/// <param name="Previous">The previous entry; null for a new key, or without <see cref="WatchOptions.WithPrevious"/>.</param>
public sealed record KeyChange(KeyEntry Entry, bool IsDeletion, KeyEntry? Previous)
{
    internal static KeyChange Of(Protos.Event change) => new(
        KeyEntry.Of(change.Kv), change.Type == Protos.Event.Types.EventType.Delete,
        change.PrevKv is { } previous ? KeyEntry.Of(previous) : null);
}
