namespace Akka.Smr.Coordination.Watches;

/// <summary>A page of changes to watched keys, in order.</summary>
/// <param name="Events">
/// The changes; empty if the page only reports progress. They may include previous values even if the watch did not request them.
/// </param>
/// <param name="UpToRevision">The revision up to which all changes have been delivered.</param>
/// <param name="IsBehind">True if more changes are already available. The watch must then read on its own until it has caught up.</param>
internal sealed record ChangePage(IReadOnlyList<Protos.Event> Events, long UpToRevision, bool IsBehind);
