using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>A change that a watch delivered, with value equality.</summary>
/// <param name="Revision">The revision of the change.</param>
/// <param name="Key">The key.</param>
/// <param name="Text">The value, or null if the key was deleted.</param>
/// <param name="CreateRevision">The revision that created the key; 0 if it was deleted.</param>
/// <param name="Version">The number of puts to the key; 0 if it was deleted.</param>
internal sealed record ObservedChange(long Revision, string Key, string? Text, long CreateRevision, long Version)
{
    public static ObservedChange Of(KeyChange change) =>
        change.IsDeletion ? new ObservedChange(change.Entry.ModRevision, change.Entry.Key, null, 0, 0) : Of(change.Entry);

    public static ObservedChange Of(KeyEntry entry) => new(entry.ModRevision, entry.Key, entry.Text, entry.CreateRevision, entry.Version);
}
