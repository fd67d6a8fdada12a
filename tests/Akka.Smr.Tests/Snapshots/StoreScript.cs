using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>The kind of a snapshot store operation.</summary>
internal enum StoreOperation
{
    Load,
    Save,
    Delete,
    DeleteUpTo,
}

/// <summary>One call to the store. <paramref name="Number"/> is the highest sequence number that it covers.</summary>
internal sealed record StoreCall(StoreOperation Operation, string PersistenceId, long Number, object? Record);

/// <summary>A fault to inject into a call.</summary>
internal enum StoreFault
{
    None,

    /// <summary>The call fails and has no effect.</summary>
    Fails,

    /// <summary>The stored row cannot be deserialized.</summary>
    Garbles,

    /// <summary>The store finds its own file corrupt.</summary>
    FindsCorruption,

    /// <summary>The call never completes and has no effect.</summary>
    Hangs,

    /// <summary>The call is blocked until <see cref="StoreScript.Release"/>, and then runs.</summary>
    Held,

    /// <summary>The call reports success but has no effect.</summary>
    Loses,
}

/// <summary>
/// Lets a test inject faults into an actor system's <see cref="ScriptedSnapshotStore"/> and inspect its calls and contents.
/// </summary>
internal sealed class StoreScript : IExtension
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<(string Id, long Number), SelectedSnapshot> _rows = [];
    private readonly List<StoreCall> _calls = [];
    private List<TaskCompletionSource> _held = [];
    private Func<StoreCall, StoreFault> _rule = static _ => StoreFault.None;
    private int _inProgress;

    /// <summary>Chooses the fault for each call. Runs on the store's thread.</summary>
    public Func<StoreCall, StoreFault> Rule
    {
        set => Locked(() => _rule = value);
    }

    /// <summary>All calls so far.</summary>
    public IReadOnlyList<StoreCall> Calls => Locked(() => (IReadOnlyList<StoreCall>)[.. _calls]);

    /// <summary>The maximum number of calls that were in progress at the same time.</summary>
    public int MaxConcurrentCalls { get; private set; }

    /// <summary>The stored rows, ordered by persistence id and sequence number.</summary>
    public IReadOnlyList<SelectedSnapshot> Rows => Locked(() => (IReadOnlyList<SelectedSnapshot>)[.. _rows.Values]);

    /// <summary>Returns the script of an actor system.</summary>
    public static StoreScript Of(ActorSystem system) => system.WithExtension<StoreScript, Provider>();

    /// <summary>Returns the rows whose persistence id has this suffix.</summary>
    public IReadOnlyList<SelectedSnapshot> RowsOf(string idEnd) =>
        [.. Rows.Where(row => row.Metadata.PersistenceId.EndsWith(idEnd, StringComparison.Ordinal))];

    /// <summary>Replaces a stored row directly, or removes it if the record is null.</summary>
    public void Replace(SelectedSnapshot row, object? record) => Locked(() =>
    {
        var key = (row.Metadata.PersistenceId, row.Metadata.SequenceNr);
        if (record is null)
            _rows.Remove(key);
        else
            _rows[key] = new SelectedSnapshot(row.Metadata, record);
    });

    /// <summary>Releases the held calls.</summary>
    public void Release()
    {
        var held = Locked(() =>
        {
            var all = _held;
            _held = [];
            return all;
        });
        foreach (var call in held)
            call.SetResult();
    }

    internal async Task<T> Run<T>(StoreCall call, Func<SortedDictionary<(string Id, long Number), SelectedSnapshot>, T> work, T nothing)
    {
        var (fault, released) = Locked(() => Begin(call));
        if (released is not null)
            await released.Task.ConfigureAwait(false);

        // Complete asynchronously, like a real store.
        await Task.Yield();
        return Locked(() =>
        {
            _inProgress--;
            return fault switch
            {
                StoreFault.Fails => throw new IOException("the disk is full"),
                StoreFault.Garbles => throw new InvalidOperationException("the row", new CorruptBytesException("the bytes are malformed")),
                StoreFault.FindsCorruption => throw new InvalidDataException("the file is malformed"),
                StoreFault.Loses => nothing,
                _ => work(_rows),
            };
        });
    }

    private (StoreFault Fault, TaskCompletionSource? Released) Begin(StoreCall call)
    {
        _calls.Add(call);
        MaxConcurrentCalls = Math.Max(MaxConcurrentCalls, ++_inProgress);
        var fault = _rule(call);
        if (fault is not (StoreFault.Hangs or StoreFault.Held))
            return (fault, null);
        _inProgress--;
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (fault == StoreFault.Held)
        {
            _inProgress++;
            _held.Add(released);
        }

        return (fault, released);
    }

    private T Locked<T>(Func<T> work)
    {
        lock (_gate)
            return work();
    }

    private void Locked(Action work)
    {
        lock (_gate)
            work();
    }

    private sealed class Provider : ExtensionIdProvider<StoreScript>
    {
        public override StoreScript CreateExtension(ExtendedActorSystem system) => new();
    }
}
