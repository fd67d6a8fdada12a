using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Leases;

namespace Akka.Smr.Sites;

/// <summary>Draws the conclusions from the reports of the nodes of both sites. It is a pure function of the reports.</summary>
internal sealed class SitePicture
{
    private const int MaxNames = 8;

    private readonly SiteSettings _settings;
    private readonly DateTimeOffset _now;

    public SitePicture(SiteSettings settings, SiteRecord known, IReadOnlyList<SiteReport> reports, DateTimeOffset now)
    {
        (_settings, _now) = (settings, now);
        Own = [.. reports.Where(report => report.State.Site == settings.Name)];
        Others = [.. reports.Where(report => report.State.Site == settings.OtherName)];
        Record = reports.Select(static report => report.State.Record).Aggregate(known, static (all, one) => all.Merge(one));
        Replicas = ReplicasOf(Own);
        Lease = new AgreementPicture([.. Own, .. Others]);
    }

    /// <summary>The reports of this site's nodes.</summary>
    public IReadOnlyList<SiteReport> Own { get; }

    public IReadOnlyList<SiteReport> Others { get; }

    /// <summary>The addresses of all nodes that have answered.</summary>
    public IEnumerable<string> Addresses => Own.Concat(Others).Select(static report => report.Address);

    /// <inheritdoc cref="SiteContext.Outdated" />
    public IReadOnlyList<string> Outdated { get; init; } = [];

    public SiteRecord Record { get; }

    /// <summary>The highest term that a call has used or reserved.</summary>
    public long HighestTerm => Own.Concat(Others).Select(static report => report.State.ReservedTerm).Append(Record.Term).Max();

    public SiteRole Role => Record.RoleOf(_settings.Name);

    /// <summary>True if nodes of this site do not serve as the primary, because the other site may have been promoted.</summary>
    public bool IsWaiting => Role == SiteRole.Primary && Own.Any(static report => report.IsWaiting);

    /// <summary>This site's replicas, by group name.</summary>
    public ILookup<string, (SiteReport Node, ReplicaProgress Replica)> Replicas { get; }

    /// <summary>The groups of which this site has replicas.</summary>
    public IEnumerable<(string Name, string Owner)> Groups => Replicas.Select(static group => (group.Key, group.First().Replica.Owner));

    /// <summary>The highest epoch of those groups; null if there are none.</summary>
    public long? HighestEpoch => Own.SelectMany(static report => report.Replicas).Max(static replica => (long?)replica.Group.Epoch);

    /// <summary>The union of the cuts that this site's nodes have stored. None of their replicas was told to apply more.</summary>
    public SiteCut? Cut => CutOf(Own.Where(report => report.State.Cut?.Term >= Record.MinCutTermOf(_settings.Name)));

    /// <summary>True if this site has stopped being the primary, and has not followed the other site since.</summary>
    public bool WasPrimary => Role is SiteRole.Halted or SiteRole.HandingOver
        || (Role is SiteRole.Promoting or SiteRole.TakingOver && Record.MinCutTerm == Record.FirstTerm);

    /// <summary>The latest decision of the current change that a node of this site has stored.</summary>
    public SiteDecision? Decision => Role == SiteRole.Halted ? null : Own.Select(static report => report.State.Decision)
        .Where(decision => Record.Primary == _settings.Name && decision?.Term >= Record.FirstTerm)
        .MaxBy(static decision => (decision!.Term, decision.ReplacedEpoch));

    /// <summary>Explains why too few of this site's nodes have answered to decide anything; null if a majority has.</summary>
    public string? OwnMinority => MinorityOf(_settings.Name, _settings.Nodes, Own)
        ?? NodeListRules.Minorities(_settings, Own).FirstOrDefault();

    public string? OtherMinority => MinorityOf(_settings.OtherName, _settings.OtherNodes, Others);

    public AgreementPicture Lease { get; }

    /// <summary>The explanation from a node of the primary that has lost a group or region; null if none has.</summary>
    public string? LossAtPrimary => Own.Concat(Others).FirstOrDefault(static report => report.HasLostData)?.Problem;

    /// <summary>Lists names for a message, and abbreviates a long list.</summary>
    public static string List(IEnumerable<string> names) => names.ToList() is { Count: > MaxNames } many
        ? $"{string.Join(", ", many.Take(MaxNames))} and {many.Count - MaxNames} more"
        : string.Join(", ", names);

    /// <summary>Names the outdated nodes, with the remedy, or returns null.</summary>
    public string? DescribeOutdated(IEnumerable<SiteReport> reports) =>
        reports.Where(report => Outdated.Contains(report.Address)).Select(static report => report.Node).ToList() is [_, ..] names
            ? FeatureLevels.DescribeOutdated(List(names.Order(StringComparer.Ordinal)))
            : null;

    public IEnumerable<ReplicaProgress> ReplicasOf(string group) => Replicas[group].Select(static one => one.Replica);

    public IEnumerable<string> AddressesOf(string group) => Replicas[group].Select(static one => one.Node.Address);

    public SiteStatus ToStatus()
    {
        var standby = Record.Primary == _settings.Name && Record.IsComplete ? Others : Own;
        var (replicas, cut) = (ReplicasOf(standby), CutOf(standby));
        var isFollowing = Record.RoleOf(standby == Own ? _settings.Name : _settings.OtherName) is SiteRole.Standby or SiteRole.TakingOver;
        return new SiteStatus
        {
            Site = _settings.Name,
            Role = IsWaiting ? SiteRole.Starting : Role,
            Primary = Record.Primary,
            Nodes = [.. NodesOf(_settings.Name, _settings.Nodes, Own), .. NodesOf(_settings.OtherName, _settings.OtherNodes, Others)],
            Groups = isFollowing
                ? [.. replicas.OrderBy(static group => group.Key, StringComparer.Ordinal).Select(one => Describe(one, cut))]
                : [],
            CutAt = cut?.At,
            Problems = [.. ProblemsOf(standby, isFollowing).Distinct()],
            Quotations =
            [
                .. Own.Concat(Others)
                    .SelectMany(static node => node.Replicas.Select(static one => one.Problem).Append(node.IsWaiting ? null : node.Problem))
                    .OfType<string>().Where(static text => text.Length > 0).Distinct(),
            ],
        };
    }

    private static SiteCut? CutOf(IEnumerable<SiteReport> reports) =>
        reports.Select(static report => report.State.Cut).Aggregate(default(SiteCut), SiteCut.Union);

    private static ILookup<string, (SiteReport Node, ReplicaProgress Replica)> ReplicasOf(IEnumerable<SiteReport> reports) =>
        reports.SelectMany(static report => report.Replicas.Select(replica => (report, replica))).ToLookup(static one => one.replica.Name);

    private static string? MinorityOf(string site, IReadOnlyList<MemberAddress> nodes, IReadOnlyList<SiteReport> reports) =>
        reports.Count > nodes.Count / 2 ? null
        : $"Only {reports.Count} of the {nodes.Count} nodes of {site} have answered, and a majority is needed. Start "
            + $"{List(nodes.Where(node => reports.All(report => report.Address != node.Address)).Select(static node => node.Name))}, with "
            + "empty storage if theirs is lost.";

    private static IEnumerable<SiteNodeStatus> NodesOf(
        string site, IReadOnlyList<MemberAddress> nodes, IReadOnlyList<SiteReport> reports) =>
        from node in nodes
        let report = reports.FirstOrDefault(one => one.Address == node.Address)
        let role = report is { IsWaiting: true } ? SiteRole.Starting : report?.State.Record.RoleOf(site)
        select new SiteNodeStatus(site, node.Name, node.Address, role);

    private StandbyGroupStatus Describe(IGrouping<string, (SiteReport Node, ReplicaProgress Replica)> group, SiteCut? cut)
    {
        var replicas = group.Select(static one => one.Replica).ToList();
        var best = replicas.MaxBy(static replica => (!replica.IsWitness, replica.Group.Epoch, replica.Applied, replica.Stored))!;

        // A standby that has restarted without its primary knows only the time of its cut, on the primary's clock.
        var isAtCut = cut?.Find(group.Key) is { } position && best.Group == position.Group && best.Applied >= position.Index;
        var sinceCut = !isAtCut ? default(TimeSpan?) : _now > cut!.At ? _now - cut.At : TimeSpan.Zero;
        return new StandbyGroupStatus
        {
            Group = group.Key,
            PrimaryIndex = replicas.Max(static replica => replica.PrimaryIndex),
            StoredIndex = replicas.Max(static replica => replica.Stored),
            AppliedIndex = best.Applied,
            LagEntries = best.LagEntries,
            Lag = replicas.Min(static replica => replica.CurrentAt) ?? sinceCut,
            IsCopying = best.IsCopying || best.IsHolding || best.MayLackEventsDespite(replicas),
            Replicas = [.. group.Select(static one => one.Node.Node)],
            ExpectedReplicas = replicas.Max(static replica => replica.Expected),
            FullReplicas = [.. group.Where(static one => !one.Replica.IsWitness).Select(static one => one.Node.Node)],
        };
    }

    private IEnumerable<string> ProblemsOf(IReadOnlyList<SiteReport> standby, bool isFollowing)
    {
        var (primary, other) = (Record.Primary, Record.Primary == _settings.Name ? _settings.OtherName : _settings.Name);
        if (Record.IsContested)
        {
            yield return SiteRecord.ContestedText;
        }
        else if (!Record.IsFinished)
        {
            yield return Record.Change == SiteChange.Promotion
                ? $"The promotion of {primary} has not finished. If it is not running, call SiteClient.Promote at {primary} again."
                : $"The switch-over to {primary} has not finished. If it is not running, call SiteClient.SwitchOver at {primary} again.";
        }
        else if (LossAtPrimary is { } loss)
        {
            yield return loss;
        }
        else if (Record.RoleOf(other) == SiteRole.Halted)
        {
            yield return $"There is no standby, because {other} was replaced by a promotion. Call SiteClient.Rejoin at {other}.";
        }
        else if (standby.Count == 0)
        {
            yield return $"No node of the standby, {other}, has answered.";
        }

        if (Role == SiteRole.Halted && Others.Count == 0)
            yield return SiteInventory.DescribeRestore(_settings);
        foreach (var problem in Own.Concat(Others).Select(static report => report.Problem).OfType<string>())
            yield return problem;
        foreach (var same in Own.Concat(Others).Where(static one => one.LeaseProblem is not null).GroupBy(static one => one.LeaseProblem))
            yield return $"On {List(same.Select(static report => report.Node))}: {same.Key}";
        foreach (var difference in SettingsComparison.Differences(Own.Concat(Others), Lease.Agreement.Current))
            yield return difference;
        if (SettingsComparison.CultureDifference(Own.Concat(Others)) is { } cultures)
            yield return cultures;
        foreach (var difference in SettingsComparison.PlatformDifferences(Own.Concat(Others)))
            yield return difference;
        if (Lease.IsLeaseExpected && standby.Count > 0 && Record.RoleOf(other) == SiteRole.Standby
            && Lease.Obstacle(other, primary) is { } obstacle)
            yield return $"A promotion would need the operator's confirmation. {obstacle}";
        foreach (var node in isFollowing ? standby : [])
        {
            foreach (var same in node.Replicas.Where(static replica => replica.Problem is not null).GroupBy(static one => one.Problem))
                yield return $"The replica of {List(same.Select(static replica => replica.Name))} on {node.Node}: {same.Key}";
        }
    }
}
