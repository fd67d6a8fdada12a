using System.Buffers.Binary;
using Akka.Serialization;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>
/// Decides whether a client's payload may reach the state machine. The restriction of types covers only JSON, and some of Akka's own
/// serializers read nested objects of any type. So a payload must be JSON, or use the serializer of a handled type.
/// </summary>
internal sealed class PayloadCheck(
    CommandReader reader, int featureLevel, Akka.Serialization.Serialization serialization, IValidatorApplication? application)
{
    private readonly HashSet<int> _serializers =
    [
        .. reader.MessageTypesAt(featureLevel).Except([typeof(FeedCommand)]).Select(type => DeclaredSerializers.Of(serialization, type))
            .Where(static serializer => serializer.GetType() != typeof(NewtonSoftJsonSerializer)).Select(static own => own.Identifier),
    ];

    public CommandReader Reader => reader;

    public int FeatureLevel => featureLevel;

    /// <summary>Returns why the payload cannot run, or null.</summary>
    public string? RefusalOf(ByteString payload, bool isQuery)
    {
        if (!UserPayload.HasAllMembers(payload.Span)
            && !(UserPayload.HeadOf(payload.Span) is { Length: > sizeof(int) } head
                && _serializers.Contains(BinaryPrimitives.ReadInt32LittleEndian(head[1..]))))
            return "No handled type is bound to the request's serializer. Use the same bindings on clients and validators.";
        if (!isQuery && featureLevel < Feature.CommonTypes.Level && UserPayload.NeedsCommonTypes(payload.Span))
            return Explain(Feature.CommonTypes);
        try
        {
            // A subscription that is never committed would block all events, and no handler could check its caller.
            return reader.ReadAtLevel(featureLevel, payload.Memory, isQuery, out var message, out var reason) is null ? reason
                : message is FeedCommand ? "A Byzantine group has no named subscriptions."
                : !isQuery && message is IVersionedCommand { RequiredFeature: { } needed } && needed.Level > featureLevel ? Explain(needed)
                : application?.RefusalOf(message);
        }
        catch (Exception thrown)
        {
            // A Raft replica stops if the cause may be local. Here that would let one client stop all validators.
            return $"The request can't be read: {thrown.Message}";
        }
    }

    // A client compares the replies, so the text has nothing that only this validator knows.
    private string Explain(Feature needed) =>
        $"{needed.Name} needs feature level {FeatureLevels.Show(needed.Level)}, but the group is at {FeatureLevels.Show(featureLevel)}. "
        + $"Upgrade and start all validators, and remove their {FeatureLevelHold.Path} once you need no rollback.";
}
