using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>
/// At the primary, undoes the preparation for a switch-over that never begins. A prepared region makes no moves and no backups, and its
/// caller may be cancelled or lost before any record shows the switch-over. So may the node that has prepared it, and therefore every node
/// also waits for a preparation that it sees in a region's plan.
/// </summary>
internal sealed class PreparationKeeper(NodeContext node)
{
    /// <summary>The number of timeouts within which a caller must begin, counted from its request.</summary>
    public const int UsableTimeouts = 3;

    // The further timeout is for the request that begins the switch-over.
    private const int HeldTimeouts = UsableTimeouts + 1;

    private (long Term, TimeSpan At)? _prepared;
    private bool _isReleasing;

    // The sum of the versions of the prepared plans. Each preparation and each release changes it.
    private long _versions;

    /// <summary>The number of nodes that are listed before this one. They release first, so that releases seldom overlap.</summary>
    private int Turn => node.Settings.Nodes.TakeWhile(listed => listed.Address != node.Setup.Address).Count();

    /// <summary>Returns false if a request must wait for its repetition, because the running release would undo it.</summary>
    public bool Admits(SiteRequest request, SiteRecord stored)
    {
        if (request.Step != SiteStep.Prepare)
            return true;
        if (!_isReleasing)
            _prepared = (stored.Term, node.Facts.Now);
        return !_isReleasing;
    }

    /// <summary>Waits anew for a call that is about to begin. That call may have prepared the regions through another node.</summary>
    public void OnReserved()
    {
        if (_prepared is var (term, _))
            _prepared = (term, node.Facts.Now);
    }

    public void OnTick(SiteRecord record)
    {
        ObservePlans(record.Term);
        if (_prepared is not var (term, at) || _isReleasing)
            return;

        // A change that has begun returns the regions to service when it finishes.
        if (record.Term != term || record.RoleOf(node.Settings.Name) != SiteRole.Primary)
        {
            _prepared = null;
        }
        else if (node.Facts.Now - at >= (HeldTimeouts + (_versions == 0 ? 0 : Turn)) * node.Settings.Timeout)
        {
            _isReleasing = true;
            node.Emit(new SiteEffect.ReleaseRegions());
        }
    }

    /// <summary>The plans are observed anew, because a release leaves a region alone that was prepared again meanwhile.</summary>
    public void OnReleased(bool hasSucceeded) =>
        (_isReleasing, _versions, _prepared) = (false, 0, !hasSucceeded && _prepared is var (term, _) ? (term, node.Facts.Now) : null);

    private void ObservePlans(long term)
    {
        var versions = node.Facts.Local.Prepared.Values.Where(plan => plan.Term == term).Sum(static plan => plan.Version);
        if (versions != _versions && versions != 0)
            _prepared = (term, node.Facts.Now);
        _versions = versions;
    }
}
