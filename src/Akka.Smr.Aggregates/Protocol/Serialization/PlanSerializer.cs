using System.Collections;
using System.Runtime.Serialization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>
/// Serializes the messages and state of the coordinator group, and the handover messages of shards, as JSON. The manifests are independent
/// of class names. These messages are infrequent and are stored permanently in logs and snapshots: a property may be added, but never
/// renamed.
/// </summary>
internal sealed class PlanSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const int Id = 4111;
    public const string ErasedManifest = "erased-1";

    // Never reuse a manifest.
    private static readonly Dictionary<string, Type> Types = new(StringComparer.Ordinal)
    {
        ["bring-in-1"] = typeof(AddReplica),
        ["brought-in-1"] = typeof(ReplicaAdded),
        ["send-off-1"] = typeof(RemoveReplica),
        ["sent-off-1"] = typeof(ReplicaRemoved),
        ["disowned-1"] = typeof(ReplicaLost),
        ["unplanned-1"] = typeof(UnplannedMember),
        ["replica-kept-1"] = typeof(ReplicaKept),
        ["replica-released-1"] = typeof(ReplicaReleased),
        ["hold-1"] = typeof(PauseMoves),
        ["decisions-1"] = typeof(EnableDecisions),
        ["bootstrapped-1"] = typeof(RecordBootstraps),
        ["dismiss-1"] = typeof(DismissNode),
        ["dismiss-pods-1"] = typeof(DismissPods),
        ["move-1"] = typeof(MoveMember),
        ["enlist-1"] = typeof(NodeHeartbeat),
        ["alive-1"] = typeof(NodeAlive),
        ["plan-changed-1"] = typeof(PlanChanged),
        ["get-1"] = typeof(GetPlan),
        ["show-1"] = typeof(ShowPlan),
        ["news-1"] = typeof(PlanUpdate),
        ["read-plan-1"] = typeof(ReadPlan),
        ["page-1"] = typeof(PlanPage),
        ["plan-1"] = typeof(RegionPlan),
        ["state-1"] = typeof(PlanState),
        ["carry-1"] = typeof(RunHandover),
        ["handed-over-1"] = typeof(HandoverCompleted),
        ["weighed-1"] = typeof(ShardStatsReport),
        ["show-load-1"] = typeof(ShowLoad),
        ["load-1"] = typeof(RegionLoad),
        ["split-1"] = typeof(SplitShard),
        ["reserve-numbers-1"] = typeof(ReserveShardNumbers),
        ["merge-1"] = typeof(MergeShard),
        ["resumed-1"] = typeof(ShardsResumed),
        ["get-subscriber-1"] = typeof(GetSubscriber),
        ["subscriber-1"] = typeof(SubscriberReply),
        ["list-subscribers-1"] = typeof(ListSubscribers),
        ["subscribers-1"] = typeof(SubscriberNames),
        ["write-subscriber-1"] = typeof(WriteSubscriber),
        ["renew-subscriber-1"] = typeof(RenewSubscriber),
        ["remove-subscriber-1"] = typeof(RemoveSubscriber),
        ["probe-runner-1"] = typeof(ProbeRunner),
        ["runner-sign-1"] = typeof(RunnerSign),
        ["check-event-1"] = typeof(CheckEvent),
        ["weigh-1"] = typeof(GetShardStats),
        ["weight-1"] = typeof(ShardStats),
        ["where-is-1"] = typeof(GetSliceOwner),
        ["elsewhere-1"] = typeof(WrongShard),
        ["give-1"] = typeof(AdvanceHandover),
        ["giving-1"] = typeof(HandoverProgress),
        ["read-cargo-1"] = typeof(ReadTransferChunk),
        ["piece-1"] = typeof(TransferChunk),
        ["refuse-leg-1"] = typeof(RejectTransferBatch),
        ["receipt-1"] = typeof(TransferAck),
        ["get-transactions-1"] = typeof(GetTransactions),
        ["transactions-1"] = typeof(ShardTransactions),
        ["confirm-transactions-1"] = typeof(ConfirmTransactions),
        ["forget-region-1"] = typeof(ForgetRegion),
        ["await-comparison-1"] = typeof(AwaitComparison),
        ["resolve-lock-1"] = typeof(ResolveLock),
        ["audit-1"] = typeof(AuditRequest),
        ["audited-1"] = typeof(AuditReply),
        ["inspect-1"] = typeof(InspectAggregate),
        ["inspected-1"] = typeof(AggregateReport),
        ["erase-1"] = typeof(EraseAggregate),
        [ErasedManifest] = typeof(AggregateErased),
        ["unpurged-1"] = typeof(UnpurgedErasures),
        ["list-erasures-1"] = typeof(ListErasures),
        ["erasures-1"] = typeof(ErasurePage),
        ["forget-erasures-1"] = typeof(ForgetErasures),
        ["erasures-repeated-1"] = typeof(ErasuresRepeated),
        ["settle-erasures-1"] = typeof(SettleErasures),
        ["record-start-1"] = typeof(RecordStart),
        ["starts-1"] = typeof(RegionStarts),
        ["close-chunk-1"] = typeof(CloseChunk),
        ["list-chunks-1"] = typeof(ListChunks),
        ["chunks-1"] = typeof(ChunkPage),
        ["erase-events-1"] = typeof(EraseEvents),
        ["purge-feed-1"] = typeof(PurgeFeed),
        ["purge-replies-1"] = typeof(PurgeReplies),
        ["count-orphaned-effects-1"] = typeof(CountOrphanedEffects),
        ["list-set-aside-1"] = typeof(ListSetAsideWork),
        ["set-aside-1"] = typeof(SetAsidePage),
        ["resolve-set-aside-1"] = typeof(ResolveSetAsideWork),
        ["list-aggregates-1"] = typeof(ListAggregates),
        ["aggregate-ids-1"] = typeof(AggregateIdPage),
        ["rebuild-1"] = typeof(RebuildAggregate),
        ["rebuild-reply-1"] = typeof(RebuildReply),
        ["rebuilt-1"] = typeof(AggregateRebuilt),
        ["holdings-1"] = typeof(SliceOwnership),
        ["begin-recovery-1"] = typeof(BeginRecovery),
        ["place-shards-1"] = typeof(PlaceShards),
        ["findings-1"] = typeof(RecordFindings),
        ["finish-recovery-1"] = typeof(FinishRecovery),
        ["recovery-1"] = typeof(RecoveryState),
        ["adopt-site-1"] = typeof(AdoptSite),
        ["get-slices-1"] = typeof(GetHoldings),
        ["stop-handovers-1"] = typeof(StopHandovers),
        ["slices-1"] = typeof(Holdings),
        ["assign-slices-1"] = typeof(AssignSlices),
        ["assign-forked-slices-1"] = typeof(AssignForkedSlices),
        ["transfer-page-1"] = typeof(TransferPage),
        ["forked-transfer-1"] = typeof(ForkedTransfer),
        ["ordered-transfer-1"] = typeof(LinkedTransfer),
        ["forked-slices-1"] = typeof(ForkedSlices),
        ["key-transfer-1"] = typeof(KeyTransfer),
        ["find-key-1"] = typeof(FindKey),
        ["move-to-disk-1"] = typeof(MoveToDisk),
        ["get-disk-status-1"] = typeof(GetDiskStatus),
        ["disk-status-1"] = typeof(DiskStatus),
        ["upgrade-rows-1"] = typeof(UpgradeRows),
        ["disk-layout-1"] = typeof(DiskLayout),
        ["get-stamp-1"] = typeof(GetStamp),
        ["close-stamp-1"] = typeof(CloseStamp),
        ["stamp-1"] = typeof(ShardStamp),
        ["stamp-clock-1"] = typeof(StampClockPart),
    };

    private static readonly Dictionary<Type, string> Manifests = Types.ToDictionary(static type => type.Value, static type => type.Key);

    private static readonly Type[] SliceListTypes =
    [
        typeof(Holdings), typeof(AssignSlices), typeof(AssignForkedSlices), typeof(RecordFindings), typeof(FinishRecovery),
        typeof(RecoveryState), typeof(AdvanceHandover), typeof(HandoverProgress), typeof(HandoverCompleted),
        typeof(SubscriberReply), typeof(SubscriberNames), typeof(WriteSubscriber), typeof(CheckEvent),
        typeof(ErasurePage), typeof(ChunkPage), typeof(EraseEvents),
    ];

    /// <summary>The messages of a fixed size: a value for each slice, shard or subscriber, an event, or a page of a purge.</summary>
    public static ExemptMessages SliceLists { get; } = new(Id, Array.ConvertAll(SliceListTypes, static type => Manifests[type]));

    public static JsonSerializerOptions JsonOptions { get; } =
        new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { OmitEmptyProperties } } };

    /// <inheritdoc />
    public override int Identifier => Id;

    /// <inheritdoc />
    public override string Manifest(object o) =>
        o is not null && Manifests.TryGetValue(o.GetType(), out var manifest)
            ? manifest
            : throw new SerializationException($"{o?.GetType().ToString() ?? "null"} is not a region message.");

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => JsonSerializer.SerializeToUtf8Bytes(obj, Types[Manifest(obj)], JsonOptions);

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (!Types.TryGetValue(manifest, out var type))
            throw new SerializationException(
                $"Unknown region message manifest '{manifest}'. A newer version or another program may have written it.");
        try
        {
            return JsonSerializer.Deserialize(bytes, type, JsonOptions) ?? throw new SerializationException("A region message is null.");
        }
        catch (JsonException malformed)
        {
            throw new SerializationException($"A region message could not be deserialized: {malformed.Message}", malformed);
        }
    }

    private static void OmitEmptyProperties(JsonTypeInfo type)
    {
        foreach (var member in type.Properties.Where(
            static member => member.AttributeProvider?.IsDefined(typeof(OmittedWhileEmptyAttribute), inherit: false) == true))
        {
            // The zero of a nullable long must be written, because it would be read back as null.
            member.ShouldSerialize = member.PropertyType == typeof(long)
                ? static (_, value) => value is not 0L
                : static (_, value) => value is not (null or 0 or false or ICollection { Count: 0 });
        }
    }
}
