using Akka.Smr.Product.Simulation.Oracle;

namespace Akka.Smr.Product.Simulation.Workloads.Lists;

/// <summary>Sends a workload's operations through random nodes without waiting for them, retries them, and records them.</summary>
internal sealed class ClientPool
{
    private const int MaxAttempts = 4;

    private static readonly TimeSpan MaxStagger = TimeSpan.FromMilliseconds(100);

    private readonly List<Func<Task>> _retries = [];
    private readonly List<(Host Host, int Starts)> _unanswered = [];
    private TimeSpan _latency;
    private int _lastValue;
    private int _lastTimer;

    public ClientPool(IRun run, IReadOnlyList<Part> parts)
    {
        (Run, Random, Log) = (run, run.World.RandomOf($"clients of {parts[0].Name}"), new ClientLog(run, parts));
        External = new ExternalSystem(run, Log);
        Notices = new NoticeBoard(run);
    }

    public IRun Run { get; }

    public SeededRandom Random { get; }

    public ClientLog Log { get; }

    public ExternalSystem External { get; }

    public NoticeBoard Notices { get; }

    /// <summary>True if half of the commands from <see cref="NextAppend"/> start an ordered effect.</summary>
    public bool SendsNotices { get; private set; }

    /// <summary>The values whose timers a command has tried to cancel.</summary>
    public HashSet<int> CancelledTimers { get; } = [];

    public TimeSpan Now => Run.World.Now;

    /// <summary>True once no further write may be sent.</summary>
    public bool IsStopped { get; set; }

    /// <summary>True while a running node owes an answer.</summary>
    public bool IsWaiting => _unanswered.Exists(static sent => sent.Host.IsRunning && sent.Host.Starts == sent.Starts);

    public static Step StepOf(ListId list, Append append) =>
        new(list, append.Values) { HasFollowUp = append.Kind is AppendKind.StartsTimer or AppendKind.StartsEffect };

    public static Operation CommandOf(string name, ListId list, Append append) => new(name, [StepOf(list, append)]) { IsOrdered = true };

    /// <summary>Returns true if a fork has begun, or was unfinished, at or after a time.</summary>
    public bool HasForkedSince(TimeSpan time) => Run.Forks.Any(fork => !(fork.EndedAt <= time));

    public int NextValue() => ++_lastValue;

    /// <summary>Draws a command with new values. Only a command outside a transaction may cancel a timer.</summary>
    public Append NextAppend(ListId list, bool mayCancel = true)
    {
        var kind = Random.Next(12) switch
        {
            < 2 => AppendKind.MayRefuse,
            2 => AppendKind.MayThrow,
            3 => AppendKind.StartsTimer,
            < 6 => AppendKind.StartsEffect,
            6 when mayCancel => AppendKind.CancelsTimer,
            _ => AppendKind.Plain,
        };
        var append = new Append(list.Name, Random.Chance(0.2) ? [NextValue(), NextValue()] : [NextValue()], kind) { Target = _lastTimer };
        if (kind == AppendKind.CancelsTimer)
            CancelledTimers.Add(_lastTimer);
        _lastTimer = kind == AppendKind.StartsTimer ? append.Values[0] : _lastTimer;
        if (!SendsNotices || append.Values[0] % 2 == 0)
            return append;
        Notices.Expect(append.Values[0]);
        return append with { Notifies = true };
    }

    /// <summary>Lets the seed choose whether commands start ordered effects.</summary>
    public void MaySendNotices(string part) => SendsNotices = Run.Choose($"{part} has ordered effects", false, true);

    public Task Delay(TimeSpan time)
    {
        var elapsed = new TaskCompletionSource();
        Run.World.After(time, "client continues", elapsed.SetResult);
        return elapsed.Task;
    }

    /// <summary>Waits for a random time of up to the given one.</summary>
    public Task DelayUpTo(int milliseconds) => Delay(Random.Next(TimeSpan.Zero, TimeSpan.FromMilliseconds(milliseconds)));

    /// <summary>Waits for a part of the time that a write takes, so that the next request meets the last one in any phase.</summary>
    public Task Stagger() => Delay(Random.Next(TimeSpan.Zero, _latency / Random.Pick([1, 2, 8])));

    /// <summary>Lets a client's task run on. The run fails if it throws.</summary>
    public void Watch(Task client) => _ = client.ContinueWith(
        failed => Run.Fail(Violations.UnexpectedError, $"{failed.Exception!.InnerException}"),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    /// <summary>Makes one attempt. The task never completes if the node dies.</summary>
    public async Task<Attempt> Send(Host host, Operation operation, Func<Host, Task<Answer>> send)
    {
        var attempt = Log.Sent(operation, host.Name, host.Starts);
        var process = (host, host.Starts);
        _unanswered.Add(process);
        Log.Answered(attempt, await send(host));
        _unanswered.Remove(process);
        if (operation.IsWrite && attempt.Answer.IsDone)
            _latency = new[] { Now - attempt.SentAt, (2 * _latency) + TimeSpan.FromMilliseconds(1), MaxStagger }.Min();
        return attempt;
    }

    /// <summary>
    /// Sends an operation that has a key or a session a few times, until it is decided. Some retries overlap an attempt, and
    /// <see cref="RetryOld"/> may repeat it much later.
    /// </summary>
    public async Task SendWithRetries(Operation operation, Func<Host, Task<Answer>> send)
    {
        _retries.Add(Attempt);
        for (var count = 0; count < MaxAttempts && operation.Decided is null; count++)
        {
            Watch(Attempt());
            await DelayUpTo(count == 0 && Random.Chance(0.3) ? 10 : 4000);
        }

        Task Attempt() => !IsStopped && Run.Pick(Random) is { } host ? Send(host, operation, send) : Task.CompletedTask;
    }

    /// <summary>Repeats an earlier operation, whether or not it was decided.</summary>
    public Task RetryOld() => _retries.Count > 0 ? Random.Pick(_retries)() : Task.CompletedTask;

    /// <summary>Repeats the latest operation that can be retried.</summary>
    public Task RetryLast() => _retries[^1]();

    /// <summary>Repeats several different earlier operations, one shortly after the other.</summary>
    public async Task RetrySeveral(int count)
    {
        foreach (var retry in Random.Shuffle(_retries).Take(count))
        {
            Watch(retry());
            await DelayUpTo(30);
        }
    }
}
