namespace Akka.Smr.Replicas.Effects;

/// <summary>
/// Decides which effect starts next. Each type has a queue with its own limit, so a partner that does not answer delays only its own
/// effects. An ordered effect enters its queue when its predecessor has ended. No operation passes over the effects that wait.
/// </summary>
internal sealed class EffectBacklog
{
    /// <summary>Without a limit of the user's, a queue runs this many attempts that are not yet slow.</summary>
    public const int MaxRecentAttempts = 16;

    /// <summary>Without a limit of the user's, a queue runs this many attempts in all.</summary>
    public const int MaxAttemptsInAll = 64;

    /// <summary>
    /// A queue starts no attempt while this many of its results wait for the log. Otherwise a backlog of quick effects would fill the
    /// replica's window, which callers need too, and a new leader would repeat all of them.
    /// </summary>
    public const int MaxProposedResults = 256;

    private readonly Dictionary<EffectQueueKey, Queue> _queues = [];

    // The ordered effects of each entity, and the calls of each pair. Only the first of a list is ever in a queue.
    private readonly Dictionary<object, LinkedList<Place>> _sequences = [];

    // The effects without a first attempt, in the order of their arrival.
    private readonly LinkedList<Place> _unstarted = [];

    /// <summary>An attempt is slow after this time. It then makes room, because one type may call a silent and a working partner.</summary>
    public static TimeSpan SlowAfter { get; } = TimeSpan.FromSeconds(10);

    /// <summary>An effect is delayed if it has had no attempt for this time.</summary>
    public static TimeSpan DelayedAfter { get; } = TimeSpan.FromMinutes(1);

    /// <summary>True if the mere passing of time may start or delay an effect.</summary>
    public bool HasWaiting => _unstarted.Count > 0 || _queues.Values.Any(static queue => queue.Ready.Count > 0);

    /// <summary>Adds an effect. Effects must be added in the order in which they were requested.</summary>
    /// <param name="effect">The effect.</param>
    /// <param name="queue">Its queue; null if it cannot start, and only holds back its successors.</param>
    /// <param name="order">The entity or the <see cref="CallPair"/> within which it is ordered; null if it is not ordered.</param>
    /// <param name="now">The monotonic time.</param>
    public void Add(EffectExecution effect, EffectQueueKey? queue, object? order, TimeSpan now)
    {
        var place = new Place(effect, queue is { } key ? QueueOf(key) : null, order) { Since = now };
        effect.Place = place;

        // The wait of a call is not reported as a delay, because a predecessor that fails is named itself.
        if (queue is not null && (order is not CallPair || !_sequences.ContainsKey(order)))
            place.Unstarted = _unstarted.AddLast(place);
        if (order is not null)
        {
            if (!_sequences.TryGetValue(order, out var sequence))
                _sequences.Add(order, sequence = []);
            place.InSequence = sequence.AddLast(place);
        }

        if (place.InSequence?.Previous is null)
            Enqueue(place);
    }

    /// <summary>Removes an effect that has ended, and enqueues its successor.</summary>
    public void Remove(EffectExecution effect)
    {
        if (effect.Place is not { } place)
            return;
        EndAttempt(effect);
        SetProposed(effect, isProposed: false);
        Unlink(place.InQueue);
        Unlink(place.Unstarted);
        Release(effect);
    }

    /// <summary>Takes an effect out of its order, and enqueues its successor.</summary>
    public void Release(EffectExecution effect)
    {
        if (effect.Place is not { InSequence: { List: { } sequence } node } place)
            return;
        var wasFirst = node.Previous is null;
        sequence.Remove(node);
        if (sequence.First is null)
            _sequences.Remove(place.Order!);
        else if (wasFirst)
            Enqueue(sequence.First.Value);
    }

    /// <summary>Returns an effect for which there is room, and counts its attempt as running; null if there is none.</summary>
    public EffectExecution? StartAttempt(TimeSpan now)
    {
        foreach (var queue in _queues.Values)
        {
            if (queue.Ready.First is not { Value: var place } first || !queue.HasRoom(now))
                continue;
            queue.Ready.RemoveFirst();
            queue.Recent.AddLast(first);
            queue.Running++;
            Unlink(place.Unstarted);
            place.IsRunning = true;
            place.Since = now;
            return place.Effect;
        }

        return null;
    }

    /// <summary>Frees the room of an effect's attempt, if one runs.</summary>
    public static void EndAttempt(EffectExecution effect)
    {
        if (effect.Place is not { IsRunning: true } place)
            return;
        place.IsRunning = false;
        place.Queue!.Running--;
        Unlink(place.InQueue);
    }

    /// <summary>Records whether the replica has the effect's result. A result that waits for its retry takes no room.</summary>
    public static void SetProposed(EffectExecution effect, bool isProposed)
    {
        if (effect.Place is not { Queue: { } queue } place || place.IsProposed == isProposed)
            return;
        place.IsProposed = isProposed;
        queue.Proposed += isProposed ? 1 : -1;
    }

    /// <summary>Puts an effect at the end of its queue, so that effects that keep failing cannot starve the others.</summary>
    public static void Retry(EffectExecution effect) => Enqueue(effect.Place!);

    /// <summary>Returns the effect that has waited longest for its first attempt, if it is delayed; otherwise null.</summary>
    public EffectExecution? FindDelayed(TimeSpan now) =>
        _unstarted.First?.Value is { } oldest && now - oldest.Since >= DelayedAfter ? oldest.Effect : null;

    private static void Enqueue(Place place) => place.Queue?.Ready.AddLast(place.InQueue ??= new LinkedListNode<Place>(place));

    private static void Unlink(LinkedListNode<Place>? node) => node?.List?.Remove(node);

    private Queue QueueOf(EffectQueueKey key)
    {
        if (!_queues.TryGetValue(key, out var queue))
            _queues.Add(key, queue = new Queue(key.Limit));
        return queue;
    }

    /// <summary>An effect's nodes in the lists, with which it is removed in constant time.</summary>
    internal sealed class Place(EffectExecution effect, Queue? queue, object? order)
    {
        public EffectExecution Effect => effect;

        public Queue? Queue => queue;

        /// <summary>The entity or the pair within which the effect is ordered; null if it is not ordered.</summary>
        public object? Order => order;

        /// <summary>The start of its last attempt, or else its arrival.</summary>
        public TimeSpan Since { get; set; }

        public bool IsRunning { get; set; }

        public bool IsProposed { get; set; }

        /// <summary>In <see cref="Queue.Ready"/>, in <see cref="Queue.Recent"/>, or in no list.</summary>
        public LinkedListNode<Place>? InQueue { get; set; }

        public LinkedListNode<Place>? InSequence { get; set; }

        public LinkedListNode<Place>? Unstarted { get; set; }
    }

    /// <summary>The effects that share a limit.</summary>
    internal sealed class Queue(int? limit)
    {
        /// <summary>The effects that wait only for room.</summary>
        public LinkedList<Place> Ready { get; } = [];

        /// <summary>The running attempts that were not slow at the last check, oldest first.</summary>
        public LinkedList<Place> Recent { get; } = [];

        public int Running { get; set; }

        /// <summary>The number of results that the replica has not answered yet.</summary>
        public int Proposed { get; set; }

        public bool HasRoom(TimeSpan now)
        {
            if (Proposed >= MaxProposedResults)
                return false;
            while (Recent.First?.Value is { } oldest && now - oldest.Since >= SlowAfter)
                Recent.RemoveFirst();
            return limit is { } hard ? Running < hard : Recent.Count < MaxRecentAttempts && Running < MaxAttemptsInAll;
        }
    }
}
