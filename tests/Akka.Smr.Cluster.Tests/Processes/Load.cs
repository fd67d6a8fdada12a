using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Akka.Smr.Simulation.Linearizability;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>
/// A client workload that runs while faults are injected. Some clients read and write a few keys; their history is checked afterwards.
/// Others increment a counter, each in its own session, and retry every request until it succeeds. The final counter must equal the number
/// of requested increments.
/// </summary>
/// <remarks>
/// The clients run at full speed during <see cref="AwaitProgress"/> and shortly after it, so a fault that follows meets requests in flight.
/// At other times they slow down, and leave the processors to the nodes that are starting.
/// </remarks>
internal sealed class Load : IAsyncDisposable
{
    private const int Keys = 4;
    private const int Writers = 4;
    private const int Adders = 3;

    private static readonly TimeSpan FullSpeedAfterProgress = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SlowInterval = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan FailureDelay = TimeSpan.FromMilliseconds(20);

    // Keeps the keys and sessions apart from those of an earlier load on the same group.
    private readonly string _name = $"{Guid.NewGuid():N}";
    private readonly ConcurrentQueue<Operation> _history = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly StoreNode[] _nodes;
    private readonly Task<long>[] _clients;
    private volatile TaskCompletionSource _resumed = Open();
    private long _clock;
    private long _ids;
    private long _answered;
    private long _awaitedAt;

    /// <param name="nodes">The nodes to which the clients send their requests.</param>
    public Load(params StoreNode[] nodes)
    {
        _nodes = nodes;
        _clients =
        [
            .. Enumerable.Range(0, Writers).Select(client => ReadAndWrite(new SplitMixRandom((ulong)client + 1))),
            .. Enumerable.Range(0, Adders).Select(client => Add($"{_name}-{client}", new SplitMixRandom((ulong)client + 100))),
        ];
    }

    private string Counter => $"{_name}-counter";

    /// <summary>Waits until the given number of further requests has succeeded.</summary>
    public Task AwaitProgress(int requests)
    {
        var target = Interlocked.Read(ref _answered) + requests;
        return Polling.Until($"{requests} further requests are done", () =>
        {
            Volatile.Write(ref _awaitedAt, Stopwatch.GetTimestamp());
            return Interlocked.Read(ref _answered) >= target;
        });
    }

    /// <summary>Runs an action while the clients send no new requests.</summary>
    public async Task WhilePaused(Func<Task> act)
    {
        _resumed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await act();
        }
        finally
        {
            _resumed.SetResult();
        }
    }

    /// <summary>Stops the clients and verifies their results: no lost or duplicated commands, and no stale reads.</summary>
    public async Task Verify()
    {
        await _stop.CancelAsync();
        var added = (await Task.WhenAll(_clients)).Sum();
        foreach (var key in _history.GroupBy(operation => operation.Key))
            Assert.True(
                LinearizabilityChecker.Check(key, 0UL) == Verdict.Linearizable,
                $"key {key.Key}:\n{string.Join('\n', key.OrderBy(operation => operation.InvokedAt))}");
        var counter = await StoreGroup.Read(_nodes[0], Counter);
        Assert.Equal(added.ToString(CultureInfo.InvariantCulture), counter);
        Assert.True(added > 0, "nobody has added anything");
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll((IEnumerable<Task>)_clients).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task<long> ReadAndWrite(SplitMixRandom random)
    {
        while (await ShouldContinue())
        {
            var id = Interlocked.Increment(ref _ids);
            var operation = new Operation
            {
                Id = id,
                Key = random.Below(Keys),
                Kind = random.Pick([OperationKind.Get, OperationKind.Get, OperationKind.Put, OperationKind.CompareAndSet]),
                Argument = (ulong)id,
                Expected = (ulong)random.Below((int)Math.Min(id, int.MaxValue)),
            };
            _history.Enqueue(operation);
            await Run(operation, random.Pick<StoreNode>(_nodes));
        }

        return 0;
    }

    private async Task Run(Operation operation, StoreNode node)
    {
        var key = $"{_name}-{operation.Key}";
        operation.InvokedAt = Interlocked.Increment(ref _clock);
        var answer = operation.Kind switch
        {
            OperationKind.Get => await node.Get($"/v1/kv/{key}"),
            OperationKind.Put => await node.Command(new { op = "put", key, value = Text(operation.Argument) }),
            _ => await node.Command(new { op = "cas", key, expected = Text(operation.Expected), value = Text(operation.Argument) }),
        };
        operation.ReturnedAt = Interlocked.Increment(ref _clock);
        operation.Result = operation.Kind switch
        {
            OperationKind.Get => answer.Value is { } value ? ulong.Parse(value, CultureInfo.InvariantCulture) : 0,
            OperationKind.CompareAndSet => answer.Result == "True" ? 1UL : 0,
            _ => 0,
        };
        // A failed read has no effect, so it counts as rejected.
        operation.Outcome = answer.IsDone
            ? Outcome.Done
            : answer.IsRefused || operation.Kind == OperationKind.Get ? Outcome.Refused : Outcome.Unknown;
        if (answer.IsDone)
            Interlocked.Increment(ref _answered);
        else
            await Elapsed.After(FailureDelay);
    }

    /// <summary>Increments the counter repeatedly and returns the number of increments.</summary>
    private async Task<long> Add(string session, SplitMixRandom random)
    {
        var sequence = 1L;
        for (; await ShouldContinue(); sequence++)
        {
            var command = new { op = "incr", key = Counter, session, seq = sequence };
            await Polling.Until($"{session} adds for the {sequence}th time", () =>
                random.Pick<StoreNode>(_nodes).Command(command), answer => answer.IsDone);
            Interlocked.Increment(ref _answered);
        }

        return sequence - 1;
    }

    /// <summary>Waits for a client's next turn. Returns false once the load is stopped.</summary>
    private async Task<bool> ShouldContinue()
    {
        if (Stopwatch.GetElapsedTime(Volatile.Read(ref _awaitedAt)) > FullSpeedAfterProgress)
            await Elapsed.After(SlowInterval);
        await _resumed.Task;
        return !_stop.IsCancellationRequested;
    }

    private static TaskCompletionSource Open()
    {
        var open = new TaskCompletionSource();
        open.SetResult();
        return open;
    }

    /// <summary>Zero stands for an absent key.</summary>
    private static string? Text(ulong value) => value == 0 ? null : value.ToString(CultureInfo.InvariantCulture);
}
