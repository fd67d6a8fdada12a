using System.Text.Json;
using System.Threading.Channels;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Endurance;

/// <summary>Runs concurrent calls on a node process. Each request delivers the new calls and fetches the finished ones.</summary>
internal sealed class NodeLink
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly CallResult Ended = new(SmrOutcome.Unknown, "The process has ended.");

    private readonly Channel<PendingCall> _new = Channel.CreateUnbounded<PendingCall>();
    private readonly Dictionary<long, TaskCompletionSource<CallResult>> _running = [];
    private readonly Task _exchanges;
    private long _lastId;

    public NodeLink(NodeProcess process)
    {
        Process = process;
        _exchanges = Exchange();
    }

    public NodeProcess Process { get; }

    public string Name => Process.Options.Name;

    /// <summary>True from the first answer until the link is closed or the process ends.</summary>
    public bool IsUp { get; private set; }

    public bool HasEnded => _exchanges.IsCompleted;

    public Task<CallResult> Run(Call call)
    {
        var result = new TaskCompletionSource<CallResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        return _new.Writer.TryWrite(new PendingCall(call, result)) ? result.Task : Task.FromResult(Ended);
    }

    /// <summary>Stops asking. The outcomes of running calls are unknown.</summary>
    public Task Close()
    {
        _new.Writer.TryComplete();
        return _exchanges;
    }

    private async Task Exchange()
    {
        using var timer = new PeriodicTimer(Interval);
        try
        {
            while (!_new.Reader.Completion.IsCompleted && await timer.WaitForNextTickAsync())
            {
                foreach (var result in await Process.Ask<CallResult[]>(new NodeRequest(Verb.Exchange) { Calls = TakeNew() }))
                {
                    if (_running.Remove(result.Id, out var caller))
                        caller.SetResult(result);
                }

                IsUp = true;
            }
        }
        catch (Exception ended) when (ended is IOException or InvalidOperationException or TimeoutException or JsonException)
        {
            // The cluster reports a process that it has not stopped itself.
        }

        IsUp = false;
        _new.Writer.TryComplete();
        TakeNew();
        foreach (var caller in _running.Values)
            caller.SetResult(Ended);
    }

    private List<Call> TakeNew()
    {
        var calls = new List<Call>();
        while (_new.Reader.TryRead(out var pending))
        {
            _running[++_lastId] = pending.Result;
            calls.Add(pending.Call with { Id = _lastId });
        }

        return calls;
    }

    private sealed record PendingCall(Call Call, TaskCompletionSource<CallResult> Result);
}
