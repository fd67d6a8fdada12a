using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>
/// Makes the other regions of this node forget that they have shared transactions or calls with a region, or calls with an actor. It leaves
/// no record, so a later transaction or call with that name makes them partners again. The retired region need not exist any more.
/// </summary>
internal sealed class RegionRetirement(ActorSystem system, string retired, bool acceptsOpen, CancellationToken cancellationToken)
{
    private readonly RegionExtension _regions = RegionExtension.Of(system);

    private ILoggingAdapter Log => field ??= Logging.GetLogger(system, typeof(RegionRetirement));

    /// <summary>Returns the regions that were changed. A region that fails does not keep the others from being changed.</summary>
    public async Task<SmrResult<IReadOnlyList<string>>> Run()
    {
        var (changed, failures) = (new List<string>(), new List<SmrRejectedException>());
        try
        {
            await CheckRetired().ConfigureAwait(false);
            foreach (var region in _regions.Names.Where(name => name != retired))
            {
                try
                {
                    if (await Detach(region).ConfigureAwait(false))
                        changed.Add(region);
                }
                catch (SmrRejectedException rejected)
                {
                    failures.Add(rejected);
                }
            }
        }
        catch (SmrRejectedException rejected)
        {
            failures.Add(rejected);
        }
        catch (OperationCanceledException canceled)
        {
            return new() { Outcome = SmrOutcome.Unknown, Unknown = UnknownReason.Canceled, Detail = canceled.Message };
        }

        if (changed.Count > 0)
            Log.Info("Region {0} was retired from {1}.", retired, string.Join(", ", changed));
        if (failures.Count == 0)
            return new() { Value = changed };
        var detail = $"Cannot retire the region \"{retired}\". {string.Join(' ', failures.Select(static failure => failure.Message))}";
        return new() { Outcome = SmrOutcome.Rejected, Rejection = failures[0].Reason, Detail = detail };
    }

    private static SmrRejectedException Open(string region, string other) => new(
        SmrRejection.InvalidChange,
        $"The region \"{region}\" has locks or commits of open transactions with \"{other}\". Stop those transactions, let both regions "
        + "run until they have ended, and call again. If that is impossible, go on by setting acceptOpenTransactions, and correct the "
        + "aggregates yourself.");

    /// <summary>A retired region that still answers has its own open parts, and knows all its partners.</summary>
    private async Task CheckRetired()
    {
        RegionPlan plan;
        RegionClocks clocks;
        try
        {
            plan = await RegionClocks.ReadPlan(system, retired, cancellationToken).ConfigureAwait(false);
            clocks = await RegionClocks.Read(_regions.GroupsOf(retired), plan, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException)
        {
            // The other regions' side of each transaction shows whether they still depend on it.
            return;
        }

        foreach (var partner in acceptsOpen ? [] : clocks.Partners)
        {
            if ((await OpenParts(plan, clocks, partner).ConfigureAwait(false)).Count > 0)
                throw Open(retired, partner);
        }

        // A partner that this node lacks may itself have been retired, so it is no reason to refuse.
        if (clocks.Partners.Union(clocks.CalledRegions).Except(_regions.Names).ToList() is [_, ..] missing)
        {
            Log.Warning(
                "Region {0} has also shared transactions or calls with {1}, which this node has not started. Retire it on a node that has.",
                retired, string.Join(", ", missing));
        }
    }

    /// <summary>Returns false if the region has nothing to forget.</summary>
    private async Task<bool> Detach(string region)
    {
        var plan = await RegionClocks.ReadPlan(system, region, cancellationToken).ConfigureAwait(false);
        var clocks = await RegionClocks.Read(_regions.GroupsOf(region), plan, cancellationToken).ConfigureAwait(false);
        var open = await OpenParts(plan, clocks, retired).ConfigureAwait(false);
        if (open.Count > 0 && !acceptsOpen)
            throw Open(region, retired);
        var isChanged = open.Count > 0;
        foreach (var (number, clock) in clocks.Shards)
        {
            var called = clocks.Calls.GetValueOrDefault(number)?.Records.Dependencies.Select(CallRecords.OwnerOf) ?? [];
            if (!clock.Dependencies.Keys.Select(TransactionClock.RegionOf).Concat(called).Contains(retired))
                continue;
            var forget = ProxyApi.Idempotent(new ForgetRegion(retired, acceptsOpen));
            if (!await Ask<bool>(region, plan, number, forget, MessageKind.Command).ConfigureAwait(false))
                throw Open(region, retired);
            isChanged = true;
        }

        // This comes last, because a restored or recovered region ends no part until it is back in service, which needs the above.
        var ended = new HashSet<(string, AttemptId)>();
        while (open.FindAll(part => ended.Add((part.Id, part.Attempt))) is [_, ..] parts)
        {
            foreach (var part in parts)
                await End(region, part).ConfigureAwait(false);
            open = await OpenParts(plan, clocks, retired).ConfigureAwait(false);
        }

        return isChanged;
    }

    /// <summary>Returns the oldest locks and commits that a region shares with another one.</summary>
    private async Task<List<OpenPart>> OpenParts(RegionPlan plan, RegionClocks clocks, string other)
    {
        var query = new SmrQuery(new GetTransactions { SharedWith = other }, ReadConsistency.Linearizable);
        var shards = await Task.WhenAll(clocks.Shards.Where(static shard => shard.Value.Stamp > 0)
            .Select(shard => Ask<ShardTransactions>(clocks.Region, plan, shard.Key, query, MessageKind.Query))).ConfigureAwait(false);
        return [.. shards.SelectMany(static shard => shard.Oldest).Where(part => part.Home is not { } home || home.Region == other)];
    }

    /// <summary>Releases a lock whose home is retired, or completes a commit without its retired participants.</summary>
    private async Task End(string region, OpenPart part)
    {
        if (part.Home is not null)
        {
            await Send(region, new FinishLock(part.Id, part.Stamp, IsCommitted: false) { Attempt = part.Attempt }).ConfigureAwait(false);
            Warn("was aborted, and may have committed");
            return;
        }

        var outcome = await Send(region, new ResolveAttempt(part.Id) { Attempt = part.Attempt }).ConfigureAwait(false);
        if (!outcome.Tickets.Any(ticket => ticket.Aggregate.Region == retired))
            return;
        var receipts = new List<Dependency>();
        foreach (var ticket in outcome.Tickets.Where(ticket => ticket.Aggregate.Region != retired))
        {
            var receipt = await Send(ticket.Aggregate.Region, LockResolution.CommitOf(ticket, region, outcome)).ConfigureAwait(false);
            receipts.Add(new Dependency(RegionGroups.NameOf(ticket.Aggregate.Region, receipt.Shard), receipt.Stamp));
        }

        await Send(region, new ForgetCommits([(part.Id, part.Attempt)]) { Dependencies = receipts }).ConfigureAwait(false);
        Warn("has committed, and may not have been applied");

        void Warn(string state) => Log.Warning(
            "The transaction {0} of the aggregate {1} {2} in the retired region {3}.",
            part.Transaction, new AggregateAddress(region, part.Id), state, retired);
    }

    private async Task<T> Ask<T>(string region, RegionPlan plan, int shard, object message, MessageKind kind)
    {
        var (proxy, caller, asked) = _regions.GroupsOf(region).ClientOf(shard, plan).NewCall<T>(cancellationToken);
        proxy.Submit(message, kind, caller);
        var result = await asked.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        var advice = result.Rejection is SmrRejection.NotHandled or SmrRejection.NotYetHandled ? "Upgrade all nodes first" : "Call again";
        return result.IsDone
            ? result.Value!
            : throw new SmrRejectedException(
                result.Rejection == SmrRejection.NotPrimary ? SmrRejection.NotPrimary : SmrRejection.Unavailable,
                $"A request to {RegionGroups.NameOf(region, shard)} has failed. {advice}. {result.Detail}");
    }

    private async Task<TransactionReply> Send(string region, TransactionMessage message)
    {
        var running = _regions.Find(region) ?? throw new SmrRejectedException(SmrRejection.Unavailable, RegionExtension.NotStarted(region));
        var (_, caller, sent) = Smr.Get(system).Client(RegionGroups.NameOf(region, 0)).NewCall<TransactionReply>(cancellationToken);
        running.Region.Tell(new RouteUnordered(Slices.Of(message.Id), ProxyApi.Idempotent(message), caller), ActorRefs.NoSender);
        var result = await sent.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.Value is { Status: not ReplyStatus.Unavailable } reply
            ? reply
            : throw new SmrRejectedException(
                SmrRejection.Unavailable,
                "A backup, resume or recovery no longer needs it, but a transaction is still open at the aggregate "
                + $"{new AggregateAddress(region, message.Id)}. Remove the cause and call again. {result.Value?.Detail ?? result.Detail}");
    }
}
