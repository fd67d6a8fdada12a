using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.Clients;

/// <summary>
/// Serializes commands and queries, unless they would arrive changed. Only the sender can notice that, because replicas never see the
/// original. It warns once about each private field that differs. It is thread-safe.
/// </summary>
internal sealed class RequestEncoder
{
    private readonly Akka.Serialization.Serialization _serialization;
    private readonly LossGuard _guard;
    private readonly bool _hasLegacyDefaults;

    public RequestEncoder(GroupSettings group, IActorContext proxy)
        : this(group, proxy.System, proxy.GetLogger())
    {
    }

    private RequestEncoder(GroupSettings group, ActorSystem system, ILoggingAdapter log)
    {
        var reported = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        _serialization = system.Serialization;
        _hasLegacyDefaults = SmrSettings.HasLegacyDefaults(system.Settings.Config);
        _guard = new LossGuard(ComparisonRule.Request, loss =>
        {
            if (reported.TryAdd(loss.Member, true))
                log.Warning("Group {0}: {1} The request arrives without this content. {2}", group.Name, loss.Description, loss.Remedy);
        })
        {
            IsTolerant = group.LossyState == LossyStateHandling.Warn,
        };
    }

    /// <summary>Serializes a request for a test kit as a proxy in that actor system would, or gives the reason to reject it.</summary>
    public static bool TryEncodeForTest(
        ActorSystem system, object message, Type type, out byte[] bytes, [NotNullWhen(false)] out string? error)
    {
        var handling = SmrSettings.ToleratesUnknownComparers(system.Settings.Config) ? LossyStateHandling.Warn : LossyStateHandling.Block;
        return new RequestEncoder(new GroupSettings { Name = system.Name, LossyState = handling }, system, NoLogger.Instance)
            .TryEncode(message, type, reservedBytes: 0, PayloadFormatVersion.Second, out bytes, out error);
    }

    /// <summary>
    /// Serializes a request after <paramref name="reservedBytes"/> unused bytes, or gives the reason to reject it. The
    /// <paramref name="type"/> is that of the user's message, without its envelope.
    /// </summary>
    public bool TryEncode(
        object message, Type type, int reservedBytes, PayloadFormatVersion format, out byte[] bytes, [NotNullWhen(false)] out string? error)
    {
        (bytes, error) = ([], null);
        try
        {
            // Without type names no member can read the first format.
            if (format == PayloadFormatVersion.First && !UserJson.Of(_serialization).EncodesTypeNames)
                format = PayloadFormatVersion.Second;
            bytes = UserPayload.Encode(_serialization, message, RulesFor.Request(format, _guard, _hasLegacyDefaults), reservedBytes);
        }
        catch (LossyStateException lossy)
        {
            error = lossy.Message;
        }
        catch (Exception thrown)
        {
            error = $"{(KnownTypes.IsOwn(type) ? "The request" : type.ToString())} can't be serialized: {thrown.Message}";
        }

        return error is null;
    }
}
