using System.Buffers;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Feeds;

namespace Akka.Smr.Replicas.Feeds;

/// <summary>
/// Fetches a missing chunk from any other replica that has it, using the ordinary read protocol. It accepts the data only if it matches the
/// chunk's digest in the feed's state.
/// </summary>
internal sealed class ChunkFetcher(GroupSettings settings, IUntypedActorContext context, ActorTimers timers, Action<FilledChunk> fetched, Action<FeedChunk> nobodyHas)
{
    // Other replicas may still be starting, or may be fetching the chunk themselves.
    private const int RoundsBeforeComplaint = 5;


    private readonly IActorRef _self = context.Self;
    private readonly ArrayBufferWriter<byte> _events = new();
    private ReplicaCursor<IActorRef> _replicas = new([]);
    private FeedChunk? _wanted;
    private long _question;
    private long _next;
    private int _rounds;

    /// <summary>Sets the chunk to fetch; null for none.</summary>
    public void Want(FeedChunk? chunk)
    {
        if (chunk == _wanted)
            return;
        (_wanted, _rounds) = (chunk, 0);
        timers.Cancel(this);
        if (chunk is not null)
            Begin();
    }

    /// <summary>Starts a round with the given peer replicas.</summary>
    public void Meet(IReadOnlyList<IActorRef> replicas)
    {
        _replicas = new ReplicaCursor<IActorRef>(replicas);
        _replicas.MoveNext();
        if (_wanted is not null)
            AskFromStart();
    }

    /// <summary>Handles a page from another replica.</summary>
    public void Hear(EventsPage page)
    {
        if (_wanted is not { } wanted || page.Id != _question)
            return;
        if (page.Kind != EventsAnswer.Events || page.Events.IsEmpty || page.First != _next || _events.WrittenCount + page.Events.Length > wanted.Length)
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

        if (!ChunkStore.IsRight(wanted, _events.WrittenSpan))
        {
            AskNext();
            return;
        }

        timers.Cancel(this);
        _wanted = null;
        fetched(new FilledChunk(wanted, _events.WrittenSpan.ToArray()));
    }

    /// <summary>Handles the end of a backoff delay or a reply timeout.</summary>
    public void TimeIsUp()
    {
        if (_replicas.HasCurrent)
            AskNext();
        else
            Begin();
    }

    private void Begin()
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
            Ask();
            return;
        }

        WakeAfter(4 * settings.RetryInterval);

        // This must come last, because the callback may select another chunk.
        if (++_rounds % RoundsBeforeComplaint == 0)
            nobodyHas(_wanted.Value);
    }

    private void Ask()
    {
        _replicas.Current.Tell(new ReadEvents(++_question, _next - 1, TimeSpan.Zero), _self);
        WakeAfter(2 * settings.RetryInterval);
    }

    private void WakeAfter(TimeSpan time) => timers.StartSingleTimer(this, FetchAgain.Instance, time);
}

/// <summary>The timer message for <see cref="ChunkFetcher.TimeIsUp"/>.</summary>
internal sealed record FetchAgain : ILocalMessage
{
    public static FetchAgain Instance { get; } = new();
}
