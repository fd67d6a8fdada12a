namespace Akka.Smr.Coordination.Keys;

/// <summary>A key was put or deleted.</summary>
/// <param name="Entry">The key with its new value; of a deleted one, its name and the revision of its deletion.</param>
/// <param name="IsDeletion">Whether it was deleted.</param>
/// <param name="Previous">What it was before; null for a new key, or without <see cref="WatchOptions.WithPrevious"/>.</param>
public sealed record KeyChange(KeyEntry Entry, bool IsDeletion, KeyEntry? Previous)
{
    internal static KeyChange Of(Protos.Event happened) => new(
        KeyEntry.Of(happened.Kv), happened.Type == Protos.Event.Types.EventType.Delete, happened.PrevKv is { } previous ? KeyEntry.Of(previous) : null);
}
