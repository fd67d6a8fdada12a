using System.Collections.Concurrent;
using Akka.Smr.Runtime;

namespace Akka.Smr.Model.Keys;

/// <summary>A request that a reader has sent with the key of one of its events.</summary>
/// <param name="Target">The owner of the key.</param>
/// <param name="Key">The idempotency key.</param>
/// <param name="LookUp">Returns the outcome of the key.</param>
/// <param name="Repeat">Sends the request again, and returns its outcome.</param>
[ExtensionApi]
internal sealed record DeliveryRequest(
    string Target, string Key, Func<CancellationToken, Task<SmrResult<SmrKeyOutcome>>> LookUp,
    Func<CancellationToken, Task<SmrOutcome>> Repeat);

/// <summary>The subscriber or projection that sends an event's key.</summary>
/// <param name="Name">The reader's name.</param>
/// <param name="PinsKey">True if the key must not expire until a later delivery sends it again.</param>
[ExtensionApi]
internal sealed record DeliveryReader(string Name, bool PinsKey);

/// <summary>
/// One call of a subscriber or a projection. It flows with that call, so a request that has an event's key learns the reader's name. A task
/// that outlives the call may serve other readers too, and therefore belongs to none. Thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class EventDelivery : IDisposable
{
    /// <summary>The number of requests that a delivery remembers.</summary>
    public const int MaxRequests = 16_384;

    private static readonly AsyncLocal<EventDelivery?> Flowing = new();

    private readonly IReadOnlyList<string> _regions;
    private readonly ConcurrentQueue<DeliveryRequest> _requests = [];
    private volatile bool _hasEnded;

    /// <summary>Begins a delivery in the calling method, which must be asynchronous.</summary>
    public EventDelivery(string reader, IReadOnlyList<string> regions, bool pinsKeys = false)
    {
        Reader = new DeliveryReader(reader, pinsKeys);
        _regions = regions;
        Flowing.Value = this;
    }

    public DeliveryReader Reader { get; }

    public IEnumerable<DeliveryRequest> Requests => _requests;

    /// <summary>Returns the caller's delivery if the key starts with the key of an event of its regions; otherwise null.</summary>
    public static EventDelivery? Of(string? key) =>
        Flowing.Value is { _hasEnded: false } delivery && key is not null && EventKeyText.FindIn(key) is var (slash, _)
        && delivery._regions.Contains(key[..slash])
            ? delivery
            : null;

    public void Add(DeliveryRequest request)
    {
        if (_requests.Count < MaxRequests)
            _requests.Enqueue(request);
    }

    public void Dispose() => _hasEnded = true;
}
