using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites;

/// <summary>Judges a cut by the reports of a standby's replicas. All methods are pure functions.</summary>
internal static class CutRules
{
    /// <summary>
    /// Creates the request for a cut. It names the groups that the standby runs and has in its last cut, in case all their nodes at the
    /// primary are down. A group leaves the cut only when neither site runs it.
    /// </summary>
    /// <param name="record">The standby's record.</param>
    /// <param name="last">Its last cut.</param>
    /// <param name="replicas">Its replicas; null while some may not have started.</param>
    public static SiteRequest Request(SiteRecord record, SiteCut? last, IEnumerable<ReplicaProgress>? replicas)
    {
        var running = replicas?.Select(static replica => replica.Owner).ToHashSet();
        var (groups, regions) = GroupOwners.Of(
            (last?.Groups ?? []).Where(position => running?.Contains(position.Owner) != false)
                .Select(static one => (one.Name, one.Owner)));
        return new SiteRequest(1, SiteStep.TakeCut, record) { Groups = groups, Regions = regions };
    }

    /// <summary>
    /// Returns true if enough replicas have a position for the site to rely on it: half of the group's replicas, so that it survives the
    /// loss of a minority. Replicas that are down, or that keep the previous cut instead, are not waited for.
    /// </summary>
    public static bool IsStored(CutPosition position, IEnumerable<ReplicaProgress> replicas)
    {
        var full = replicas.Where(static replica => !replica.IsWitness).ToList();
        var expected = full.Select(static replica => replica.Expected).Append(full.Count).Max();
        var needed = Math.Min((expected + 1) / 2, full.Count(static replica => !replica.IsHolding));
        return full.Count(replica => replica.Has(position)) >= Math.Max(1, needed);
    }

    /// <summary>Returns true if all replicas have passed a position, so that waiting for it is useless.</summary>
    public static bool IsPassed(CutPosition position, IEnumerable<ReplicaProgress> replicas)
    {
        var advancing = replicas.Where(static replica => replica is { IsWitness: false, IsHolding: false }).ToList();
        return advancing.Count > 0 && advancing.TrueForAll(replica => replica.Group.Id == position.Group.Id
            && (replica.Group.Epoch, replica.Floor).CompareTo((position.Group.Epoch, position.Index)) > 0);
    }

    /// <summary>Returns true if a replica knows of entries that a cut lacks.</summary>
    public static bool IsOutdated(SiteCut cut, IEnumerable<ReplicaProgress> replicas) => replicas.Any(replica =>
        cut.Find(replica.Name) is { } position && replica.Group.Id == position.Group.Id && replica.PrimaryIndex > position.Index);

    /// <summary>Returns the first cut, with the groups that only later ones have.</summary>
    public static SiteCut? Next(IReadOnlyList<SiteCut> pending) => pending is [var first, ..]
        ? first with
        {
            Groups = [.. pending.SelectMany(static cut => cut.Groups).DistinctBy(static position => position.Name)
                .OrderBy(static position => position.Name, StringComparer.Ordinal)],
        }
        : null;
}
