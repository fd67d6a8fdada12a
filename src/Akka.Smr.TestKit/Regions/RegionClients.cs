using Akka.Smr.Extensibility;

namespace Akka.Smr.TestKit.Regions;

/// <summary>
/// The clients outside a cluster with regions, and their calls. A call goes through any running node, and is retried with its idempotency
/// key until its outcome is known.
/// </summary>
internal sealed class RegionClients(RegionParts parts)
{
    public static readonly TimeSpan MaxThinkTime = TimeSpan.FromMilliseconds(200);

    // A node that is paused or cut off does not reply. Its attempt may still take effect after the retry.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MinBackoff = TimeSpan.FromMilliseconds(20);

    // A fault rarely takes just the reply. Such a retry comes late, so that the aggregate may have moved meanwhile.
    private const double LostReplyChance = 0.05;
    private static readonly TimeSpan MaxDelayAfterLostReply = TimeSpan.FromSeconds(2);

    private readonly SeededRandom _random = parts.World.RandomOf("calls");
    private readonly List<(string Region, TestedCall Call)> _calls = [];
    private readonly SortedDictionary<long, (TestedCall Call, string? Obstacle)> _open = [];
    private int _clients;
    private long _events;
    private long _generation;

    /// <summary>The number of calls that an aggregate has answered or refused.</summary>
    public long Answered { get; private set; }

    public bool HasOpenCalls => _open.Count > 0;

    /// <summary>Describes the oldest call without a final outcome; null if there is none.</summary>
    public string? OldestOpen => _open.Count > 0 ? Describe(_open.Values.First().Call) : null;

    /// <summary>The reason for the last call that was permanently rejected; null if there was none.</summary>
    public string? LastRejection { get; private set; }

    public IReadOnlyList<TestedCall> CallsTo(string region) =>
        [.. _calls.Where(made => made.Region == region).Select(static made => made.Call)];

    /// <summary>Starts a client that makes one call at a time.</summary>
    public void Start(TestedRegion region, Func<SeededRandom, (string Id, object Message)> next)
    {
        var random = parts.World.RandomOf($"client {++_clients}");
        var generation = _generation;
        ScheduleNext();

        void ScheduleNext() => parts.World.After(random.Next(TimeSpan.FromMilliseconds(1), MaxThinkTime), "client", () => parts.Guard(() =>
        {
            if (generation != _generation)
                return;
            if (parts.AreClientsPaused)
                ScheduleNext();
            else if (next(random) is var (id, message))
                Send(region, id, message, ScheduleNext);
        }));
    }

    public void Stop() => _generation++;

    public TestedCall Send(TestedRegion region, string id, object message, Action? ended = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        ArgumentNullException.ThrowIfNull(message);
        if (message is SmrKeyedCommand or SmrCommand or SmrQuery)
        {
            throw new ArgumentException(
                $"Pass the message without its {message.GetType().Name}, because these calls have keys of their own and read linearizably. "
                + "To choose a key or a consistency, call smr.Aggregates(region) inside Await.", nameof(message));
        }

        var call = new TestedCall(_calls.Count + 1, id, message, ++_events);
        _calls.Add((region.Name, call));
        _open[call.Number] = (call, null);
        Attempt(region, call, attempt: 1, ended);
        return call;
    }

    /// <summary>Describes an open call, with the reason for its last retry.</summary>
    public string Describe(TestedCall call) => $"{call.Message} for \"{call.Id}\". {_open[call.Number].Obstacle}".TrimEnd();

    private static bool IsFinal(SmrResult<object?> result) => result.Outcome switch
    {
        SmrOutcome.Rejected => ClientProgress.IsPermanent(result.Rejection),
        SmrOutcome.Unknown => result.Unknown == UnknownReason.UnreadableReply,
        _ => true,
    };

    private void Attempt(TestedRegion region, TestedCall call, int attempt, Action? ended)
    {
        if (parts.PickRunning(_random) is not { } node)
        {
            Retry(MaxThinkTime);
            return;
        }

        var reply = region.Send(Smr.Get(node.System), call, attempt);
        new NodeTask(node, reply).Then(parts.World, () => parts.Guard(OnEnded), parts.World.Now + AttemptTimeout);

        void OnEnded()
        {
            var found = reply.IsCompleted ? reply.GetAwaiter().GetResult() : null;
            if (found is null || !IsFinal(found.Result))
            {
                _open[call.Number] = (call, found?.Result.Detail ?? _open[call.Number].Obstacle);
                Retry(MaxThinkTime);
            }
            else if (ended is not null && _random.Chance(LostReplyChance))
            {
                parts.World.CountFault("reply lost");
                Retry(MaxDelayAfterLostReply);
            }
            else
            {
                Finish(region, call, found);
                if (ended is null)
                    return;
                parts.Progress.Note(found.Result);
                ended();
            }
        }

        void Retry(TimeSpan within) =>
            parts.World.After(_random.Next(MinBackoff, within), "client", () => Attempt(region, call, attempt + 1, ended));
    }

    private void Finish(TestedRegion region, TestedCall call, TestedReply reply)
    {
        call.Reply = reply;
        call.ReturnedAt = ++_events;
        _open.Remove(call.Number);
        if (reply.Result.Outcome is SmrOutcome.Done or SmrOutcome.Failed)
            Answered++;
        else
            LastRejection = $"{call.Message}: {reply.Result.Detail}";
        if (region.FindNondeterminism(reply.Result.Detail ?? "") is { } cause)
            parts.Fail($"{call.Message} for the aggregate \"{call.Id}\" has failed. {cause}");
    }
}
