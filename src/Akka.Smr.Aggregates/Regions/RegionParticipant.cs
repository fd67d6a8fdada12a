using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>A region's part in the cuts, promotions and switch-overs of its site. Thread-safe.</summary>
internal sealed class RegionParticipant(SmrClient coordinator, RegionGroups groups) : ISiteParticipant
{
    // The plan as last read, so that an unchanged plan is not sent again.
    private volatile RegionPlan _plan = new();

    // The site's term in which this node has stopped the region for a switch-over, while the plan does not record that. A recovery that an
    // operator has begun is not released.
    private long _preparedIn = -1;

    public async Task<SiteScope> Describe(CancellationToken cancellationToken)
    {
        var plan = await ReadPlan(cancellationToken).ConfigureAwait(false);
        var (shards, omitted) = await ShardsWithData.Read(groups, plan, cancellationToken).ConfigureAwait(false);
        var parameters = JsonSerializer.Serialize(new ShardParameters(plan.InitialShards, plan.ReplicatesDecisions), ReflectedJson.Options);
        var seeds = groups.Settings.CoordinatorMembers.Select(static member => member.Address);
        var first = new ScopedGroup(groups.NameOf(0), plan.IsFounded ? AddressesOf(plan.Find(0)!) : [.. seeds.Union(plan.AddressesOf(0))]);
        var others = shards.Where(shard => !plan.AbandonedShards.Contains(shard.Number))
            .Select(shard => new ScopedGroup(groups.NameOf(shard.Number), AddressesOf(shard)) { Parameters = parameters });
        return new SiteScope(omitted.Count == 0 ? plan.Version : HashOf($"{plan.Version} {string.Join(' ', omitted.Select(TextOf))}"),
            [first, .. others]);

        IReadOnlyList<string> AddressesOf(RegionGroup group)
        {
            // A node that is joining may already lead the group.
            var planned = plan.AddressesOf(group.Joining is { } joining ? group with { Members = [.. group.Members, joining] } : group);
            return groups.AtThisSite(group.Number, [.. planned.Where(groups.Addresses.MayUse)]);
        }

        static string TextOf(Protocol.HandoverPosition source) => $"{source.Closed}/{source.Outgoing?.Handover}/{source.Outgoing?.Index}";

        static long HashOf(string text) => BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }

    public async Task Prepare(CancellationToken cancellationToken)
    {
        var plan = await ReadPlan(cancellationToken).ConfigureAwait(false);
        if (!plan.IsFounded)
            return;
        var term = groups.Site.Term;
        if (!plan.IsRecovering)
            Volatile.Write(ref _preparedIn, term);
        await new RecoveryCalls(coordinator, groups, cancellationToken).Execute<RecoveryState>(0, new BeginRecovery { PreparedIn = term })
            .ConfigureAwait(false);
        if ((await ReadPlan(cancellationToken).ConfigureAwait(false)).PreparedIn is not null)
            Volatile.Write(ref _preparedIn, -1);
    }

    public async Task Release(CancellationToken cancellationToken)
    {
        var term = groups.Site.Term;
        var isOwn = Volatile.Read(ref _preparedIn) == term;
        if (!isOwn && _plan.PreparedIn != term && !groups.Node.IsPrepared)
            return;
        await new RegionRecovery(coordinator, groups, null, cancellationToken)
            .Release(plan => plan.IsRecovering && (isOwn || plan.PreparedIn == term)).ConfigureAwait(false);
        Volatile.Write(ref _preparedIn, -1);
    }

    public Task Adopt(
        IReadOnlyDictionary<string, IReadOnlyList<MemberAddress>> members, PromotionOptions options, IProgress<string>? progress,
        CancellationToken cancellationToken) =>
        new RegionRecovery(coordinator, groups, progress, cancellationToken).Adopt(
            members.Where(group => groups.NumberOf(group.Key) is not null)
                .ToDictionary(group => groups.NumberOf(group.Key)!.Value, static group => group.Value),
            new RecoveryOptions { MissingMembersAreStopped = true, AcceptLossOfShards = options.AcceptLossOfShards });

    public async Task Resume(CancellationToken cancellationToken)
    {
        if (!(await ReadPlan(cancellationToken).ConfigureAwait(false)).IsFounded)
            return;
        var result = await new RegionBackup(coordinator, groups).Resume(acceptsPartialTransactions: false, cancellationToken)
            .ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (!result.IsDone)
            throw new SmrRejectedException(
                SmrRejection.Unavailable, result.Detail ?? $"The region \"{groups.Settings.Name}\" has not resumed.");
    }

    private async Task<RegionPlan> ReadPlan(CancellationToken cancellationToken)
    {
        var known = _plan;
        var query = new SmrQuery(new GetPlan(known.Version), ReadConsistency.Linearizable);
        var result = await PlanRequest.Ask<PlanUpdate>(coordinator, query, MessageKind.Query, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.IsDone
            ? _plan = result.Value!.Plan ?? known
            : throw new SmrRejectedException(
                SmrRejection.Unavailable, $"The plan of the region \"{groups.Settings.Name}\" cannot be read. {result.Detail}");
    }
}
