namespace Akka.Smr.Coordination.Watches;

/// <summary>Changes of the keys that a watch is for, in order.</summary>
/// <param name="Events">They; none where it only says how far the watch has come. What was before a change may stand here though nobody has asked for it.</param>
/// <param name="UpToRevision">Everything up to here is told.</param>
/// <param name="IsBehind">Whether there is more already: the watch is to read for itself until it has caught up.</param>
internal sealed record ChangePage(IReadOnlyList<Protos.Event> Events, long UpToRevision, bool IsBehind);
