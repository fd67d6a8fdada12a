using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Fidelity;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Clients;

/// <summary>
/// Serializes commands and queries, unless they would arrive changed. Only the sender can notice that, because replicas never see the
/// original. It warns once about each loss that is tolerated. It is thread-safe.
/// </summary>
internal sealed class RequestEncoder
{
    private readonly Akka.Serialization.Serialization _serialization;
    private readonly LossGuard _guard;
    private readonly bool _marks;

    public RequestEncoder(GroupSettings group, IActorContext proxy)
        : this(group, proxy.System, proxy.GetLogger())
    {
    }

    private RequestEncoder(GroupSettings group, ActorSystem system, ILoggingAdapter log)
    {
        var reported = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        _serialization = system.Serialization;
        _marks = group.StrictRequests;
        _guard = new LossGuard(ComparisonRule.Request, loss =>
        {
            if (reported.TryAdd(loss.Member, true))
                log.Warning("Group {0}: {1} The request arrives without this content. {2}", group.Name, loss.Description, loss.Remedy);
        })
        {
            IsTolerant = group.LossyState == LossyStateHandling.Warn,
        };
    }

    private FilledProperties Filled => field ??= FilledProperties.Of(_serialization);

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
        object message, Type type, int reservedBytes, PayloadFormatVersion format, out byte[] bytes,
        [NotNullWhen(false)] out string? error) => TryWrite(message, type, reservedBytes, format, _guard, out bytes, out error);

    /// <summary>Serializes a proxy's request. With strict requests, it is marked if it has any of the application's JSON.</summary>
    public bool TryEncode(
        object message, Type type, int reservedBytes, out byte[] bytes, out RequestMark mark, [NotNullWhen(false)] out string? error)
    {
        var marker = _marks ? new Marker(this) : null;
        var check = marker ?? (IPayloadCheck)_guard;
        var isWritten = TryWrite(message, type, reservedBytes, PayloadFormatVersion.Second, check, out bytes, out error);
        mark = marker?.Properties is { } properties ? RequestMark.Of(properties) : default;
        return isWritten;
    }

    private bool TryWrite(
        object message, Type type, int reservedBytes, PayloadFormatVersion format, IPayloadCheck check, out byte[] bytes,
        [NotNullWhen(false)] out string? error)
    {
        (bytes, error) = ([], null);
        try
        {
            // Without type names no member can read the first format.
            if (format == PayloadFormatVersion.First && !UserJson.Of(_serialization).EncodesTypeNames)
                format = PayloadFormatVersion.Second;
            bytes = UserPayload.Encode(_serialization, message, RulesFor.Request(format, check), reservedBytes);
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

    /// <summary>Collects the filled properties of all payloads in one request, such as the steps of a transaction.</summary>
    private sealed class Marker(RequestEncoder encoder) : IPayloadCheck
    {
        public List<ulong>? Properties { get; private set; }

        public void Verify(Akka.Serialization.Serialization serialization, object message, ReadOnlyMemory<byte> payload)
        {
            encoder._guard.Verify(serialization, message, payload);
            if (MessageMarks.AppliesTo(message, payload.Span))
                encoder.Filled.AddRequired(message, Properties ??= []);
        }
    }
}
