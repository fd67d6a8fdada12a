using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Runtime.Dispatchers;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Clients;

/// <summary>
/// Combines the entries that arrive while a command is in flight. A full batch is sent at once, so at most one waits here, and the proxy's
/// limits apply to the rest. Thread-safe.
/// </summary>
internal sealed class AppendBatcher(LedgerCalls calls)
{
    private const int MaxEntries = 512;

    private readonly Lock _lock = new();
    private Batch? _waiting;
    private int _inFlight;

    /// <summary>Returns the index of an entry once it is committed.</summary>
    public async Task<long> Append(ByteString entry)
    {
        // A task for each caller: of several that await one task, all but the first would continue outside a simulation.
        var firstIndex = new TaskCompletionSource<long>(Continuations.In(calls.System));
        var position = Add(entry, firstIndex);
        return await firstIndex.Task.ConfigureAwait(false) + position;
    }

    private int Add(ByteString entry, TaskCompletionSource<long> firstIndex)
    {
        lock (_lock)
        {
            if (_waiting?.Bytes + entry.Length > LedgerEntry.MaxBytes)
                SendWaiting();
            var batch = _waiting ??= new Batch();
            batch.Callers.Add(firstIndex);
            batch.Command.Entries.Add(entry);
            batch.Bytes += entry.Length;
            if (_inFlight == 0 || batch.Command.Entries.Count == MaxEntries)
                SendWaiting();
            return batch.Command.Entries.Count - 1;
        }
    }

    private void SendWaiting()
    {
        if (_waiting is not { } batch)
            return;
        (_waiting, _inFlight) = (null, _inFlight + 1);
        _ = Send(batch);
    }

    private async Task Send(Batch batch)
    {
        var executed = Execute(batch.Command);
        await ((Task)executed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            _inFlight--;
            SendWaiting();
        }

        foreach (var firstIndex in batch.Callers)
            firstIndex.SetFromTask(executed);
    }

    private async Task<long> Execute(AppendEntries command) =>
        ((EntryIndex)(await calls.Execute(command, CancellationToken.None).ConfigureAwait(false)).Reply).Index;

    private sealed class Batch
    {
        public List<TaskCompletionSource<long>> Callers { get; } = [];

        public AppendEntries Command { get; } = new();

        public int Bytes { get; set; }
    }
}
