using System.Collections;
using System.Runtime.Serialization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>
/// What the region's own group is told, keeps and answers, and what shards say about their slices: JSON of its members, under names that have nothing to do with
/// those of classes. It is said seldom, and stands in logs and snapshots for good: a member may be added, and is never renamed.
/// </summary>
internal sealed class PlanSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    // None is ever used for anything else.
    private static readonly Dictionary<string, Type> Types = new(StringComparer.Ordinal)
    {
        ["bring-in-1"] = typeof(AddReplica),
        ["brought-in-1"] = typeof(ReplicaAdded),
        ["send-off-1"] = typeof(RemoveReplica),
        ["sent-off-1"] = typeof(ReplicaRemoved),
        ["disowned-1"] = typeof(ReplicaLost),
        ["hold-1"] = typeof(HoldPlan),
        ["dismiss-1"] = typeof(DismissNode),
        ["move-1"] = typeof(MoveMember),
        ["enlist-1"] = typeof(NodeHeartbeat),
        ["get-1"] = typeof(GetPlan),
        ["show-1"] = typeof(ShowPlan),
        ["news-1"] = typeof(PlanUpdate),
        ["read-plan-1"] = typeof(ReadPlan),
        ["page-1"] = typeof(PlanPage),
        ["plan-1"] = typeof(RegionPlan),
        ["state-1"] = typeof(PlanState),
        ["carry-1"] = typeof(RunHandover),
        ["handed-over-1"] = typeof(HandedOver),
        ["weighed-1"] = typeof(ShardStatsReport),
        ["show-load-1"] = typeof(ShowLoad),
        ["load-1"] = typeof(RegionLoad),
        ["split-1"] = typeof(SplitShard),
        ["merge-1"] = typeof(MergeShard),
        ["weigh-1"] = typeof(GetShardStats),
        ["weight-1"] = typeof(ShardStats),
        ["where-is-1"] = typeof(GetSliceOwner),
        ["elsewhere-1"] = typeof(WrongShard),
        ["give-1"] = typeof(AdvanceHandover),
        ["giving-1"] = typeof(HandoverProgress),
        ["read-cargo-1"] = typeof(ReadCargo),
        ["piece-1"] = typeof(TransferChunk),
        ["refuse-leg-1"] = typeof(RefuseLeg),
        ["receipt-1"] = typeof(TransferAck),
        ["holdings-1"] = typeof(SliceOwnership),
    };

    private static readonly Dictionary<Type, string> Manifests = Types.ToDictionary(static type => type.Value, static type => type.Key);

    public static JsonSerializerOptions Form { get; } = new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { OmitWhatIsEmpty } } };

    /// <inheritdoc />
    public override int Identifier => 4111;

    /// <inheritdoc />
    public override string Manifest(object o) =>
        o is not null && Manifests.TryGetValue(o.GetType(), out var manifest) ? manifest : throw new SerializationException($"{o?.GetType().ToString() ?? "null"} is no message about a plan.");

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => JsonSerializer.SerializeToUtf8Bytes(obj, Types[Manifest(obj)], Form);

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (!Types.TryGetValue(manifest, out var type))
            throw new SerializationException($"No message about a plan is known by the manifest '{manifest}': a newer version, or another program, may have written it.");
        try
        {
            return JsonSerializer.Deserialize(bytes, type, Form) ?? throw new SerializationException("A message about a plan says nothing.");
        }
        catch (JsonException malformed)
        {
            throw new SerializationException($"A message about a plan could not be read: {malformed.Message}", malformed);
        }
    }

    private static void OmitWhatIsEmpty(JsonTypeInfo type)
    {
        foreach (var member in type.Properties.Where(static member => member.AttributeProvider?.IsDefined(typeof(OmittedWhileEmptyAttribute), inherit: false) == true))
            member.ShouldSerialize = static (_, value) => value is not (null or 0 or false or ICollection { Count: 0 });
    }
}
