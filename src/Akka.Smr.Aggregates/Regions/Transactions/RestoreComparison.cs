using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Calls;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>
/// Compares a restored region with other regions, and records the result in its shards. That happens at the resume, and before the first
/// transaction with each other region; see <see cref="RestoredStamps"/>. A call that fails throws <see cref="SmrRejectedException"/>.
/// </summary>
internal sealed class RestoreComparison(ActorSystem system, RegionGroups groups, RegionPlan plan, CancellationToken cancellationToken)
{
    private string Region => groups.Settings.Name;

    public static string Remedy(string region) =>
        "Restore all regions that share transactions from the same backup, and call again. To go on without those parts, call "
        + $"ResumeWithPartialTransactions for the region \"{region}\" and correct the aggregates yourself.";

    /// <summary>Lets a restored region share transactions with some others. Returns the reason if it must not; otherwise null.</summary>
    public static async Task<string?> Admit(ActorSystem system, string region, IReadOnlyList<string> others)
    {
        try
        {
            var comparison = await Of(system, region, lostShards: []).ConfigureAwait(false);
            var (own, findings) = await comparison.With(_ => others, optional: []).ConfigureAwait(false);

            // A loss within the region can only be one that a recovery has accepted.
            var losses = findings.Losses.Where(loss => others.Contains(comparison.OtherRegionOf(loss)));
            findings = findings with { Losses = [.. losses], LostCalls = [] };
            if (findings.Problem() is { } problem)
                return $"The region \"{region}\" was restored or recovered. {problem} {Remedy(region)}";
            if (own.Shards.Values.Any(static clock => clock.IsUnverified))
                return $"The region \"{region}\" was restored from a backup and shares transactions. Call ResumeAfterRestore first.";
            await comparison.Confirm(own, findings, others).ConfigureAwait(false);
            return null;
        }
        catch (SmrRejectedException rejected)
        {
            return $"The region \"{region}\" was restored or recovered, and must first be compared with {string.Join(", ", others)}. "
                + rejected.Message;
        }
    }

    /// <summary>Returns the parts that a region lacks of its transactions with another; null if either does not answer.</summary>
    public static async Task<List<TransactionLoss>?> FindLosses(ActorSystem system, string region, string other)
    {
        try
        {
            var comparison = await Of(system, region, lostShards: []).ConfigureAwait(false);
            var (_, findings) = await comparison.With(_ => [other], optional: []).ConfigureAwait(false);
            return findings.Obstacle is null
                ? [.. findings.Losses.Where(loss => loss.Region == region && comparison.OtherRegionOf(loss) == other)]
                : null;
        }
        catch (SmrRejectedException)
        {
            return null;
        }
    }

    /// <summary>Compares a region with those that were started on this node, for a node that has not started them.</summary>
    public static async Task<AuditFindings> ForOtherNode(ActorSystem system, string region, IReadOnlyList<int> lostShards)
    {
        try
        {
            var (comparison, started) = (await Of(system, region, lostShards).ConfigureAwait(false), RegionExtension.Of(system).Names);
            return (await comparison.With(own => own.Partners.Intersect(started), started).ConfigureAwait(false)).Findings;
        }
        catch (SmrRejectedException rejected)
        {
            return new AuditFindings([], rejected.Message);
        }
    }

    /// <summary>
    /// Compares the region with its known partners, and with all regions of this node and of the nodes that host its shards. The backup
    /// may predate its first transaction with one of them.
    /// </summary>
    public async Task<(RegionClocks Own, AuditFindings Findings)> WithAllRegions()
    {
        var started = RegionExtension.Of(system).Names;
        var (own, findings) = await With(
            clocks => clocks.Partners.Except(clocks.Hosts.SelectMany(static host => host.Regions).Except(started)), started)
            .ConfigureAwait(false);
        return (own, await OnHosts(own.Hosts, findings, lostShards: []).ConfigureAwait(false));
    }

    /// <summary>Adds the findings of those nodes that have started a region which this node lacks.</summary>
    public async Task<AuditFindings> OnHosts(IEnumerable<ShardHost> hosts, AuditFindings findings, IReadOnlyList<int> lostShards)
    {
        var regions = RegionExtension.Of(system);
        var covered = regions.Names.ToHashSet();
        foreach (var host in hosts.Where(host => !covered.IsSupersetOf(host.Regions)))
        {
            // That node reads each region twice, and waits for the plan and then for the shards.
            var patience = 4 * (host.Regions.Count + 1) * groups.Settings.Group.RequestTimeout;
            var (_, caller, asked) = groups.ClientOf(0, plan).NewCall<AuditFindings>(cancellationToken);
            regions.Auditor.Tell(new AuditActor.AskNode(host.Address, Region, lostShards, patience, caller), ActorRefs.NoSender);
            var result = await asked.ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            var more = result.Value ?? throw new SmrRejectedException(SmrRejection.Unavailable, result.Detail ?? "");
            findings = new AuditFindings([.. findings.Losses.Union(more.Losses)], findings.Obstacle ?? more.Obstacle)
            {
                Unread = [.. findings.Unread.Union(more.Unread)],
                Compared = [.. findings.Compared.Union(more.Compared)],
                LostCalls = [.. findings.LostCalls.Union(more.LostCalls)],
            };
            covered.UnionWith(host.Regions);
        }

        return findings;
    }

    /// <summary>Accepts the findings, and lets the shards share transactions with their partners and with the regions of losses.</summary>
    public Task Confirm(RegionClocks own, AuditFindings findings) => Confirm(
        own, findings, [.. own.Partners.Union(findings.Losses.Select(OtherRegionOf)).Where(other => other != Region)]);

    private static async Task<RestoreComparison> Of(ActorSystem system, string region, IReadOnlyList<int> lostShards)
    {
        var plan = await RegionClocks.ReadPlan(system, region, CancellationToken.None).ConfigureAwait(false);
        if (lostShards.Count > 0)
            plan = plan with { Groups = [.. plan.Groups.Where(group => !lostShards.Contains(group.Number))] };
        return new RestoreComparison(system, RegionExtension.Of(system).GroupsOf(region), plan, CancellationToken.None);
    }

    private string OtherRegionOf(TransactionLoss loss) => loss.Region == Region ? TransactionClock.RegionOf(loss.Witness) : loss.Region;

    /// <summary>Reads all regions twice, because a shard that is in service may advance between two reads.</summary>
    /// <param name="partners">Selects the regions that must answer.</param>
    /// <param name="optional">Further regions, which are skipped if they do not answer.</param>
    private async Task<(RegionClocks Own, AuditFindings Findings)> With(
        Func<RegionClocks, IEnumerable<string>> partners, IReadOnlyList<string> optional)
    {
        var (own, first) = await Audit().ConfigureAwait(false);
        var (_, second) = await Audit().ConfigureAwait(false);
        return (own, new AuditFindings(first.Losses(second), first.Obstacle ?? second.Obstacle)
        {
            Unread = first.Unread,
            Compared = [.. first.Regions.Select(static read => read.Region).Intersect(second.Regions.Select(static read => read.Region))],
            LostCalls = CallComparison.Between(first.Regions, second.Regions),
        });

        async Task<(RegionClocks Own, TransactionAudit Audit)> Audit()
        {
            var clocks = await RegionClocks.Read(groups, plan, cancellationToken).ConfigureAwait(false);
            var audit = TransactionAudit.Of(system, clocks, [.. partners(clocks)], optional, cancellationToken);
            return (clocks, await audit.ConfigureAwait(false));
        }
    }

    private async Task Confirm(RegionClocks own, AuditFindings findings, IReadOnlyList<string> others)
    {
        var calls = new List<(int Shard, Task<SmrResult<bool>> Result)>();
        var accepted = findings.LostCalls.Select(static call => call.Position).ToList();
        foreach (var (number, clock) in own.Shards)
        {
            var stamp = findings.Losses.Where(loss => (loss.Region, loss.Shard) == (Region, number)).Max(static loss => (long?)loss.Stamp);
            if (!clock.IsUnverified && stamp is null && accepted.Count == 0 && !others.Any(clock.AwaitsComparisonWith))
                continue;
            var confirm = new ConfirmTransactions(stamp ?? 0) { ComparedWith = others, AcceptedCalls = accepted };
            var (proxy, caller, confirmed) = groups.ClientOf(number, plan).NewCall<bool>(cancellationToken);
            proxy.Submit(ProxyApi.Idempotent(confirm), MessageKind.Command, caller);
            calls.Add((number, confirmed));
        }

        foreach (var (number, confirmed) in calls)
        {
            if (await confirmed.ConfigureAwait(false) is { IsDone: false } failed)
            {
                throw new SmrRejectedException(
                    SmrRejection.Unavailable, $"{groups.NameOf(number)} has not answered, so call again. {failed.Detail}");
            }
        }
    }
}
