using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>The result of a <see cref="ReplyFetch"/>.</summary>
/// <param name="Request">The request.</param>
/// <param name="Reply">The whole reply, or one of the kind <see cref="ReplyKind.Unknown"/> if the request must be repeated.</param>
/// <param name="Batch">The batch that has announced the reply.</param>
internal sealed record ReplyFetched(PendingRequest Request, Reply Reply, ReplyBatch Batch) : ILocalMessage, IDeadLetterSuppression;

/// <summary>
/// Fetches the <see cref="Reply.Parts"/> of one reply from the replica that holds them, and gives its parent a <see cref="ReplyFetched"/>.
/// It asks for the next part whenever one arrives, and again for the missing ones after a silence.
/// </summary>
internal sealed class ReplyFetch(IActorRef replica, ReplyFetched announced, TimeSpan retryInterval) : TimerActor
{
    private const int MaxSilentIntervals = 3;

    private readonly ReplyParts _parts = announced.Reply.Parts!;

    // The parts that were requested and have not arrived.
    private readonly List<int> _awaited = new(ReplyParts.Window);
    private byte[] _payload = [];
    private int _next;
    private bool _hasProgressed;
    private int _silentIntervals;

    private enum Signal
    {
        Check,
    }

    /// <summary>Starts to fetch a reply from the sender of the current message, unless that of another attempt is being fetched.</summary>
    public static void Start(IActorContext context, PendingRequest request, in Reply reply, ReplyBatch batch, TimeSpan retryInterval)
    {
        if (request.Fetch is not null)
            return;
        var replica = context.Sender;
        var announced = new ReplyFetched(request, reply, batch);
        request.Fetch = context.ActorOnSameDispatcher(Props.Create(() => new ReplyFetch(replica, announced, retryInterval)));
    }

    protected override void PreStart()
    {
        try
        {
            _payload = new byte[_parts.Length];
        }
        catch (OutOfMemoryException)
        {
            var reason = $"It was done, but this node has no memory for its reply of {_parts.Length} bytes. Give the process more memory.";
            Finish(ReplyKind.ReplyTooLarge, Encoding.UTF8.GetBytes(reason));
            return;
        }

        Request(Math.Min(ReplyParts.Window, _parts.Count));
        Timers.StartSingleTimer(Signal.Check, retryInterval);
    }

    protected override void PostStop() => replica.Tell(new ReadReplyParts(_parts.Id, First: 0, Count: 0), Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ReplyPart part when part.Id == _parts.Id && _awaited.Remove(part.Number):
                OnPart(part);
                break;
            case ReplyPart:
                // A duplicate.
                break;
            case Signal.Check:
                CheckProgress();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnPart(ReplyPart part)
    {
        var place = _payload.AsSpan(_parts.RangeOf(part.Number));
        if (part.Bytes.Length != place.Length)
        {
            Finish(ReplyKind.Unknown, default);
            return;
        }

        part.Bytes.Span.CopyTo(place);
        _hasProgressed = true;
        if (_next < _parts.Count)
            Request(1);
        else if (_awaited.Count == 0)
            Finish(announced.Reply.Kind == ReplyKind.KeyRecord ? ReplyKind.KeyRecord : ReplyKind.Done, _payload);
    }

    private void Request(int count)
    {
        replica.Tell(new ReadReplyParts(_parts.Id, _next, count), Self);
        _awaited.AddRange(Enumerable.Range(_next, count));
        _next += count;
    }

    private void CheckProgress()
    {
        _silentIntervals = _hasProgressed ? 0 : _silentIntervals + 1;
        _hasProgressed = false;
        if (_silentIntervals == MaxSilentIntervals)
        {
            Finish(ReplyKind.Unknown, default);
            return;
        }

        if (_silentIntervals > 0)
            _awaited.ForEach(number => replica.Tell(new ReadReplyParts(_parts.Id, number, Count: 1), Self));
        Timers.StartSingleTimer(Signal.Check, retryInterval);
    }

    private void Finish(ReplyKind kind, ReadOnlyMemory<byte> payload)
    {
        Context.Parent.Tell(announced with { Reply = announced.Reply with { Kind = kind, Payload = payload, Parts = null } });
        Context.Stop(Self);
    }
}
