using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Heaps;

namespace Akka.Smr.Replicas;

/// <summary>
/// Holds the payloads of replies that exceed a frame, while their requesters fetch them. A requester whose payload is gone repeats its
/// request, so a payload may be dropped at any time.
/// </summary>
internal sealed class HeldReplies(ReplicaContext host)
{
    private const long MaxBytes = 256L << 20;
    private const int MaxPartBytes = 64 << 10;

    private readonly Dictionary<long, Held> _held = [];
    private long _bytes;
    private long _lastId;

    private MemoryBudget Memory => NodeHeap.Of(host.Context.System).Budget;

    public void Register(MessageRoutes routes)
    {
        routes.On<ReadReplyParts>(Serve);
        routes.On<ExpiryDue>(_ => Expire());
    }

    /// <summary>Starts to hold a payload. Returns null if the others leave no room for it.</summary>
    public ReplyParts? TryHold(ReadOnlyMemory<byte> payload)
    {
        if (!TryReserve(payload.Length))
        {
            DropIdle(2 * host.Settings.RetryInterval);
            if (!TryReserve(payload.Length))
                return null;
        }

        // The clock keeps the ids of a restarted node apart from those that requesters still know.
        _lastId = Math.Max(_lastId + 1, host.Now.UtcTicks);
        var parts = new ReplyParts(_lastId, payload.Length, Math.Min(MaxPartBytes, host.Settings.MaxCommandBytes));
        _held.Add(parts.Id, new Held(parts, payload) { UsedAt = host.Clock });
        ScheduleExpiry();
        return parts;
    }

    public void Clear() => DropIdle(TimeSpan.MinValue);

    // A single payload always has room, because it is in memory already.
    private bool TryReserve(int bytes)
    {
        var isOptional = _held.Count > 0;
        if ((isOptional && _bytes + bytes > MaxBytes) || !Memory.TryReserve(bytes, isOptional))
            return false;
        _bytes += bytes;
        return true;
    }

    private void Serve(ReadReplyParts request)
    {
        if (request.Count == 0)
        {
            Drop(request.Id);
            return;
        }

        if (!_held.TryGetValue(request.Id, out var held))
        {
            host.Sender.Tell(new ReplyPart(request.Id, request.First, default), host.Me);
            return;
        }

        held.UsedAt = host.Clock;
        var end = Math.Min(held.Parts.Count, (long)request.First + Math.Min(request.Count, ReplyParts.Window));
        for (var number = request.First; number < end; number++)
            host.Sender.Tell(new ReplyPart(request.Id, number, held.Payload[held.Parts.RangeOf(number)]), host.Me);
    }

    private void Expire()
    {
        DropIdle(host.Settings.RequestTimeout);
        ScheduleExpiry();
    }

    private void ScheduleExpiry()
    {
        if (_held.Count > 0 && !host.Timers.IsTimerActive(ExpiryDue.Instance))
            host.Timers.StartSingleTimer(ExpiryDue.Instance, ExpiryDue.Instance, host.Settings.RequestTimeout);
    }

    private void DropIdle(TimeSpan idleTime)
    {
        var now = host.Clock;
        foreach (var held in _held.Values.Where(one => now - one.UsedAt >= idleTime).ToList())
            Drop(held.Parts.Id);
    }

    private void Drop(long id)
    {
        if (!_held.Remove(id, out var held))
            return;
        _bytes -= held.Payload.Length;
        Memory.Release(held.Payload.Length);
    }

    private sealed record Held(ReplyParts Parts, ReadOnlyMemory<byte> Payload)
    {
        public TimeSpan UsedAt { get; set; }
    }

    private sealed record ExpiryDue : ILocalMessage
    {
        public static ExpiryDue Instance { get; } = new();
    }
}
