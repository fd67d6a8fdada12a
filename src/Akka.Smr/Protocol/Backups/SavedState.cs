using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// The ends of the logs in a backup or segment, for comparison with another. The constructor throws <see cref="InvalidDataException"/> if
/// one is unreadable.
/// </summary>
internal sealed class SavedState(BackupManifest manifest)
{
    private readonly ILookup<string, LogEnd> _ends = manifest.Groups.ToLookup(static group => group.Name, static group => group.ReadEnd());

    public BackupManifest Manifest => manifest;

    /// <summary>Returns true if another file has all regions, groups and commands of this one.</summary>
    public bool IsAncestorOf(SavedState later) => !HasEntriesMissingIn(later) && manifest.Precedes(later.Manifest);

    /// <summary>Returns true if another file has a group of the same id, but not all of its entries.</summary>
    public bool HasEntriesMissingIn(SavedState other) =>
        AnyGroup(other, static (own, its) => own.Group.Id == its.Group.Id && !own.IsPrefixOf(its));

    /// <inheritdoc cref="LogEnd.Outlasts" />
    public bool Outlasts(SavedState other) => AnyGroup(other, static (own, its) => own.Outlasts(its));

    /// <summary>Returns true if two files share groups, and one continues the other in each of them.</summary>
    public bool IsOfSameCluster(SavedState other) => AnyGroup(other, static (_, _) => true) && !Outlasts(other) && !other.Outlasts(this)
        && !AnyGroup(other, static (own, its) => !own.IsPrefixOf(its) && !its.IsPrefixOf(own));

    /// <summary>Returns true if a recovery or promotion lies between this file and another.</summary>
    public bool IsSucceededBy(SavedState other) => AnyGroup(other, static (own, its) => its.Group.Succeeds(own.Group));

    /// <summary>Returns true if this file is of another cluster than a later one, and is not known to be of its source.</summary>
    public bool MayBeCloneOf(SavedState other) => AnyGroup(other, static (own, its) => own.Group.Id == its.Group.Id
        ? own.Group.Succeeds(its.Group) || its.Outlasts(own)
        : GroupEpochs.RestoreCount(own.Group.Epoch) >= GroupEpochs.RestoreCount(its.Group.Epoch));

    private bool AnyGroup(SavedState other, Func<LogEnd, LogEnd, bool> holds) =>
        _ends.Any(group => other._ends[group.Key].Any(its => holds(group.First(), its)));
}
