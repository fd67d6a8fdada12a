using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Transactions;

namespace Akka.Smr.Aggregates.Regions;

/// <content>Stops a recovery that would leave a transaction partly applied.</content>
internal sealed partial class RegionRecovery
{
    /// <summary>Runs while the recovered shards are out of service, so their clocks are those at which their logs have ended.</summary>
    private async Task CheckTransactions(SortedDictionary<int, Holdings> holdings, RecoveryOptions options)
    {
        var recovered = holdings.Where(static shard => shard.Value.IsUnconfirmed).Select(static shard => shard.Key).ToList();
        if (recovered.Count == 0)
            return;
        var audit = await TransactionAudit.Of(coordinator.System, ClocksOf(holdings), cancellationToken).ConfigureAwait(false);

        // The lost part may have held the first transaction with a region that only the nodes of the shards have started.
        var hosts = await Task.WhenAll(recovered.Select(shard => _calls.Query<Holdings>(shard, new GetHoldings()))).ConfigureAwait(false);
        var lost = RestoredPlan.ShardsOf(_calls.Plan).Select(static shard => shard.Number).Except(holdings.Keys).ToList();
        var own = new AuditFindings(audit.Losses(audit), audit.Obstacle) { Unread = audit.Unread };
        var findings = await new RestoreComparison(coordinator.System, groups, _calls.Plan, cancellationToken)
            .OnHosts(hosts.Select(static held => held.Host).OfType<ShardHost>(), own, lost)
            .ConfigureAwait(false);
        var losses = findings.Losses.Where(loss => loss.Region == Region && recovered.Contains(loss.Shard)).ToList();
        var unaccepted =
            (findings.Obstacle is null ? losses.Select(static loss => loss.Shard) : recovered).Except(options.AcceptLossOfShards).ToList();
        if (unaccepted.Count > 0)
        {
            var cause = audit.Obstacle is { } obstacle
                ? $"may leave transactions partly applied. {obstacle} Recover that region, and then this one again."
                : findings.Obstacle is { } remote
                ? $"may leave transactions partly applied. A node could not compare it with its other regions. {remote} Remove the cause, "
                    + "or call on a node that has started all regions."
                : $"would leave transactions partly applied: {string.Join("; ", losses)}. Restore a backup instead.";
            throw new SmrRejectedException(
                SmrRejection.InvalidChange,
                $"The recovery of the region \"{Region}\" has stopped, because it {cause} To go on and correct the aggregates yourself, "
                + $"recover again and name the shards {string.Join(", ", unaccepted.Order())} in "
                + $"RecoveryOptions.{nameof(RecoveryOptions.AcceptLossOfShards)}, or with the tool's --accept-loss-of.");
        }

        // Stopping here would block the recovery of two unrelated regions that have both lost their majority.
        _uncompared = findings.Unread;
        foreach (var other in _uncompared)
        {
            var warning = $"{Region}: the region \"{other}\" has not answered, so the two were not compared. If their first transaction "
                + "was in the lost part of a log, it is only partly applied. That is logged as an error when the region answers.";
            progress?.Report(warning);
            coordinator.System.Log.Warning("{0}", warning);
        }

        // The clock passes the lost stamps, so that no ticket is issued twice and the loss is not reported again.
        foreach (var loss in losses)
        {
            progress?.Report($"{Region}: {loss}. That loss was accepted.");
            await _calls.Execute<bool>(loss.Shard, new ConfirmTransactions(loss.Stamp)).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps a lost first transaction detectable. The other region may be silent now, or not be started on any node.</summary>
    private async Task RequireComparisons(SortedDictionary<int, Holdings> holdings, RecoveryOptions options)
    {
        var (command, withoutEffect) = (new AwaitComparison([.. ClocksOf(holdings).Partners]), new StopHandovers(0));
        await Task.WhenAll(
            from shard in holdings
            where shard.Value.IsUnconfirmed && !options.AcceptLossOfShards.Contains(shard.Key)
            select _calls.Execute<Holdings>(shard.Key, command, older: withoutEffect)).ConfigureAwait(false);
    }

    private RegionClocks ClocksOf(SortedDictionary<int, Holdings> holdings) => new(
        Region, holdings.ToDictionary(static shard => shard.Key, static shard => shard.Value.Transactions ?? TransactionClock.Zero), []);
}
