using System.Buffers;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Replicas.Feeds;

/// <summary>
/// Fetches a missing chunk from any other replica that has it, using the ordinary read protocol. It accepts the data only if it matches the
/// chunk's digest in the feed's state.
/// </summary>
internal sealed class ChunkFetcher(
    GroupSettings settings,
    IUntypedActorContext context,
    ActorTimers timers,
    Action<FilledChunk> onFetched,
    Action<FeedChunk> onUnavailable)
{
    // Other replicas may still be starting, or may be fetching the chunk themselves.
    private const int RoundsBeforeWarning = 5;

    private readonly IActorRef _self = context.Self;
    private readonly ArrayBufferWriter<byte> _events = new();
    private ReplicaCursor<IActorRef> _replicas = new([]);

    // The replica that was asked last. Its late reply may continue the fetch after the round has ended.
    private IActorRef _asked = ActorRefs.Nobody;
    private FeedChunk? _wanted;
    private long _requestId;
    private long _next;
    private int _rounds;

    /// <summary>Sets the chunk to fetch; null for none.</summary>
    public void Fetch(FeedChunk? chunk)
    {
        if (chunk == _wanted)
            return;
        (_wanted, _rounds) = (chunk, 0);
        timers.Cancel(this);
        if (chunk is not null)
            Start();
    }

    /// <summary>Starts a round with the given peer replicas.</summary>
    public void OnPeerReplicas(IReadOnlyList<IActorRef> replicas)
    {
        _replicas = new ReplicaCursor<IActorRef>(replicas);
        _replicas.MoveNext();
        if (_wanted is not null)
            AskFromStart();
    }

    /// <summary>Handles a page from another replica.</summary>
    public void OnPage(EventsPage page)
    {
        if (_wanted is not { } wanted || page.Id != _requestId)
            return;
        if (page.Kind != EventsAnswer.Events || page.Events.IsEmpty || page.First != _next
            || EventBytes.Compared(_events.WrittenSpan).Length + EventBytes.Compared(page.Events.Span).Length > wanted.Length)
        {
            AskNext();
            return;
        }

        _events.Write(page.Events.Span);
        _next += EventBytes.Count(page.Events);
        if (_next <= wanted.Last)
        {
            Ask();
            return;
        }

        if (!wanted.Describes(_events.WrittenSpan))
        {
            AskNext();
            return;
        }

        timers.Cancel(this);
        _wanted = null;
        onFetched(new FilledChunk(wanted, _events.WrittenSpan.ToArray()));
    }

    /// <summary>Handles the end of a backoff delay or a reply timeout.</summary>
    public void OnTimer()
    {
        if (_replicas.HasCurrent)
            AskNext();
        else
            Start();
    }

    private void Start()
    {
        // If a round is in progress, ask its current replica immediately.
        if (_replicas.HasCurrent)
            AskFromStart();
        else
            context.Parent.Tell(GetPeerReplicas.Instance, _self);
    }

    private void AskNext()
    {
        // Only OnPeerReplicas starts a round, so that each round uses the current members.
        if (_replicas.HasCurrent)
            _replicas.MoveNext();
        AskFromStart();
    }

    private void AskFromStart()
    {
        _events.ResetWrittenCount();
        _next = _wanted!.Value.First;
        if (_replicas.HasCurrent)
        {
            _asked = _replicas.Current;
            Ask();
            return;
        }

        StartTimer(4 * settings.RetryInterval);

        // This must come last, because the callback may select another chunk.
        if (++_rounds % RoundsBeforeWarning == 0)
            onUnavailable(_wanted.Value);
    }

    private void Ask()
    {
        _asked.Tell(new ReadEvents(++_requestId, _next - 1, TimeSpan.Zero), _self);
        StartTimer(2 * settings.RetryInterval);
    }

    private void StartTimer(TimeSpan time) => timers.StartSingleTimer(this, FetchAgain.Instance, time);
}

/// <summary>The timer message for <see cref="ChunkFetcher.OnTimer"/>.</summary>
internal sealed record FetchAgain : ILocalMessage
{
    public static FetchAgain Instance { get; } = new();
}
