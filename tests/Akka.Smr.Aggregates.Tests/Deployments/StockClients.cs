using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests.Deployments;

/// <summary>A command or query, with the answers to all its attempts.</summary>
internal sealed class StockCall(string aggregate, object message, long invokedAt)
{
    public string Aggregate => aggregate;

    public object Message => message;

    public Book? Booking { get; } = (message is SmrCommand command ? command.Message : message) switch
    {
        BookAsync slow => slow.Booking,
        var other => other as Book,
    };

    /// <summary>The position of the first send among all sends and answers.</summary>
    public long InvokedAt => invokedAt;

    /// <summary>The position of the first result in the same order.</summary>
    public long ReturnedAt { get; set; } = long.MaxValue;

    /// <summary>The distinct results: a <see cref="StockPosition"/>, or the text of a failure.</summary>
    public HashSet<object> Results { get; } = [];

    /// <summary>The last exception that was not a result.</summary>
    public Exception? Error { get; set; }

    /// <summary>The earlier commands that must not take effect after this one.</summary>
    public IReadOnlyList<StockCall> Predecessors { get; set; } = [];

    /// <summary>The value of <see cref="StockClients.Disturbances"/> when it was sent.</summary>
    public long Disturbances { get; init; }

    /// <summary>True if there was no fault and no change of leader between its send and its result.</summary>
    public bool IsUndisturbed { get; set; }

    public override string ToString() => $"{message} to {aggregate}, answered with [{string.Join(", ", Results)}] {Error?.Message}";
}

/// <summary>
/// Sends bursts of calls to a few aggregates without waiting for replies. A command in a session is retried through random nodes until its
/// result is known, and sometimes again afterwards. Other calls are sent once.
/// </summary>
internal sealed class StockClients(SimulatedWorld world, SimulatedRegion region, IReadOnlyList<string> aggregates)
{
    public static readonly TimeSpan SessionLifetime = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(5);

    private readonly SeededRandom _random = world.RandomOf("stock clients");
    private readonly Dictionary<string, string> _lastTimers = [];
    private long _clock;
    private int _ids;
    private bool _isStopped;

    public List<StockCall> Calls { get; } = [];

    /// <summary>Is incremented for every event after which commands in flight may be retried, and therefore overtaken.</summary>
    public long Disturbances { get; set; }

    public bool AreFaultsActive { get; set; }

    /// <summary>The number of commands in sessions that are still being retried.</summary>
    public int Open { get; private set; }

    public void Start() => After(30, 250, () =>
    {
        if (_isStopped)
            return;
        var aggregate = _random.Pick(aggregates);
        SendBurst(aggregate, _random.Chance(0.5) ? $"session {++_ids}" : null, firstSequence: 1, inSession: int.MaxValue);
        Start();
    });

    public void Stop() => _isStopped = true;

    private void SendBurst(string aggregate, string? session, int firstSequence, int inSession)
    {
        if (_isStopped || region.Refs.Count == 0)
            return;
        var (node, count, sequence) = (_random.Pick(region.Refs).Node, 1 + _random.Next(5), firstSequence);
        List<StockCall> earlier = [];
        for (var i = 0; i < count; i++)
        {
            var command = NextCommand(aggregate);
            var call = NewCall(aggregate, session is not null && i < inSession ? new SmrCommand(command, session, sequence++) : command);
            call.Predecessors = [.. earlier];
            earlier.Add(call);
            Send(call, node);
        }

        if (_random.Chance(0.3))
            Send(NewCall(aggregate, new GetPosition()), _random.Pick(region.Refs).Node);

        // If the session expires at the entry of its next command, the decisions that build on that command are void.
        var lifetime = (int)SessionLifetime.TotalMilliseconds;
        if (session is not null && firstSequence == 1)
            After(lifetime - 5, lifetime + 30, () => SendBurst(aggregate, session, sequence, inSession: 1));
    }

    private object NextCommand(string aggregate)
    {
        var id = $"call {++_ids}";
        var book = _random.Next(40) switch
        {
            0 => new Book(id, BookingKind.Ends, 10),
            1 => new Book(id, BookingKind.Throws, 10),
            < 4 => new Book(id, BookingKind.Large, 10),
            < 9 => new Book(_lastTimers[aggregate] = id, BookingKind.StartsTimer, 5 + _random.Next(70)),
            < 12 => new Book(id, BookingKind.CancelsTimer, 10, _lastTimers.GetValueOrDefault(aggregate, "none")),
            < 15 => new Book(id, BookingKind.StartsEffect, 10),
            _ => new Book(id, BookingKind.Plain, _random.Next(260) - 160),
        };
        return _random.Next(12) == 0 ? new BookAsync(book, _random.Next(15) == 0 ? 1000 : _random.Next(60)) : book;
    }

    private StockCall NewCall(string aggregate, object message)
    {
        Calls.Add(new StockCall(aggregate, message, ++_clock) { Disturbances = AreFaultsActive ? -1 : Disturbances });
        return Calls[^1];
    }

    private void Send(StockCall call, string node)
    {
        Attempt(call, node);
        if (call.Message is not SmrCommand)
            return;
        Open++;
        if (_random.Chance(0.15))
            After(0, _random.Chance(0.5) ? 10 : 6000, () => Attempt(call, node: null));
        RetryLater(call, _random.Chance(0.5) ? AttemptTimeout : AttemptTimeout / 8);
    }

    private void RetryLater(StockCall call, TimeSpan delay) => world.After(delay, "retry", () =>
    {
        if (call.Results.Count > 0 || call.Error is SmrUnknownOutcomeException { Reason: UnknownReason.SessionExpired })
        {
            Open--;
            return;
        }

        Attempt(call, node: null);
        RetryLater(call, delay);
    });

    private void Attempt(StockCall call, string? node)
    {
        if (region.Refs.Count == 0)
            return;
        region.Tell(node ?? _random.Pick(region.Refs).Node, new ShardingEnvelope(call.Aggregate, call.Message), answer =>
        {
            if (answer is Status.Failure { Cause: not SmrCommandFailedException and var error })
            {
                call.Error = error;
                return;
            }

            if (call.Results.Count == 0)
                (call.ReturnedAt, call.IsUndisturbed) = (++_clock, call.Disturbances == Disturbances);
            call.Results.Add(answer is Status.Failure failure ? failure.Cause.Message : answer);
        });

        // A second attempt may overtake the first attempts of earlier commands, and follows a rejection.
        if (node is null && call.Results.Count == 0)
            call.Predecessors = [];
    }

    private void After(int minMilliseconds, int maxMilliseconds, Action action) =>
        world.After(_random.Next(TimeSpan.FromMilliseconds(minMilliseconds), TimeSpan.FromMilliseconds(maxMilliseconds)), "client", action);
}
