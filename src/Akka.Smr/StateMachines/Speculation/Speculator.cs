using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.StateMachines.Watchdog;

namespace Akka.Smr.StateMachines.Speculation;

/// <summary>
/// Runs the first two steps of <see cref="SplitHandler"/>s ahead of the applied state. A result is used only for the same entry and
/// version, and only if its reads still return the same rows. In any other case it is dropped, and the handler runs in place.
/// </summary>
internal sealed class Speculator(StateMachineVersions versions, GroupSettings settings, IActorContext actor, ILoggingAdapter log)
{
    // Reading further ahead would mostly add conflicts.
    private const int ComputationsPerThread = 16;
    private const int OverheadBytes = 256;

    private readonly ComputeWorkers _workers = new(actor, settings);
    private readonly HotRows _hot = new();

    // Both are in log order, and the prepared entries come first.
    private readonly Queue<Prepared> _prepared = new();
    private readonly Queue<Entry> _upcoming = new();
    private EntryId _lastOffered;
    private SplitHandler[]? _handlers;
    private bool _isWanted;
    private int _computations;
    private long _bytes;

    /// <summary>True if the worker for which <see cref="TryTake"/> has last returned false is still computing.</summary>
    public bool IsWaiting => _prepared.TryPeek(out var first) && first is { IsValid: true, Computation.HasEnded: false };

    /// <summary>Handles a message from the replica or from a worker.</summary>
    public void Receive(object message)
    {
        switch (message)
        {
            case EntriesAppended appended:
                Offer(appended.Entries.Span);
                break;
            case ComputationEnded ended:
                ended.Computation?.OnEnded();
                if (ended.IsIdle)
                    _workers.OnIdle(actor.Sender);
                break;
            case HandlerStuck { Token: EarlyComputation { HasEnded: false } computation } stuck:
                computation.OnStuck();
                log.Warning(
                    "Group {0}: {1}. The group continues without its result and its thread. The step must return for any command and "
                    + "any earlier rows.",
                    settings.Name, stuck.Describe());
                break;
        }
    }

    /// <summary>Drops all work, because the state, its version or the end of the log is replaced.</summary>
    public void Clear()
    {
        while (_prepared.Count > 0)
            RemoveFirst();
        _upcoming.Clear();
        (_lastOffered, _handlers) = (default, null);
    }

    /// <summary>Prepares the entries after an index, as far as the limits allow. The state must be complete.</summary>
    public void Advance(LogIndex after)
    {
        while (_upcoming.TryPeek(out var passed) && passed.Index <= after)
            _upcoming.Dequeue();
        if (_isWanted != HasExpensiveHandler())
            actor.Parent.Tell(new SpeculationWanted(_isWanted = !_isWanted), actor.Self);
        while (_isWanted && _computations < ComputationsPerThread * settings.ComputeThreads && _bytes < settings.ComputeBytes
            && _upcoming.TryDequeue(out var entry))
        {
            if (BodyOf(entry) is not { IsEmpty: false } body || Prepare(entry, KeyedPayload.CommandOf(body)) is not { } prepared)
                continue;
            _prepared.Enqueue(prepared);
            _bytes += prepared.Bytes;
            _computations += prepared.Reads is null ? 0 : 1;
            if (prepared.Computation is { } computation)
                _workers.Add(computation);
        }
    }

    /// <summary>Called before each entry is applied. Returns false if the entry must wait for a worker whose input is valid.</summary>
    /// <param name="committed">The entry, and the rest of its batch.</param>
    /// <param name="read">The entry's <see cref="EarlyResult"/> or deserialized command; null if there is neither.</param>
    public bool TryTake(ReadOnlySpan<Entry> committed, out object? read)
    {
        read = null;
        var id = committed[0].Id;
        if (_prepared.TryPeek(out var first) && first.Id.Index <= id.Index && first.Id != id)
            Clear();
        if (_isWanted && _lastOffered.Index < committed[^1].Index)
            Offer(committed);
        Advance(id.Index);
        if (!_prepared.TryPeek(out first) || first.Id.Index > id.Index)
            return true;

        // Nothing is applied while the entry waits, so its reads stay valid. A computation that has not started runs in place.
        first.IsValid = first.IsValid || Validate(first.Reads);
        if (IsWaiting && !first.Computation!.TryClaim())
            return false;
        read = first.IsValid ? first.Computation?.Result : first.Command;
        RemoveFirst();
        return true;
    }

    private void Offer(ReadOnlySpan<Entry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Index <= _lastOffered.Index && entry.Id.Term > _lastOffered.Term)
                Clear();
            if (entry.Index <= _lastOffered.Index)
                continue;
            _upcoming.Enqueue(entry);
            _lastOffered = entry.Id;
        }
    }

    private bool HasExpensiveHandler()
    {
        if (_handlers is null)
        {
            _handlers = [.. versions.CurrentOrNull?.Definition.Handlers.SplitHandlers ?? []];
            Array.ForEach(_handlers, handler => handler.Clock = ComputeClockSetup.ClockOf(actor.System));
        }

        foreach (var handler in _handlers)
        {
            if (handler.Cost >= settings.MinComputeTime)
                return true;
        }

        return false;
    }

    private Prepared? Prepare(Entry entry, ReadOnlyMemory<byte> body)
    {
        try
        {
            var bytes = OverheadBytes + body.Length;
            var handler = versions.Current.Commands.ReadAhead(entry, body, out var command);
            if (handler is not SplitHandler split || split.Cost < settings.MinComputeTime)
                return handler is null ? null : new Prepared(entry.Id, bytes) { Command = command };

            // The reads of a hot row are still validated, which shows when it has stopped changing.
            var reads = new ReadSet();
            var input = Read(split, command, reads);
            return new Prepared(entry.Id, bytes + reads.Bytes)
            {
                Reads = reads,
                Computation = reads.HasUnreadableRow || _hot.Overlap(reads) ? null : new EarlyComputation(split, command, input),
            };
        }
        catch (Exception)
        {
            // The entry may need later rows or a later version. The run in place decides the outcome.
            versions.Rows?.ThrowIfFaulted();
            return null;
        }
    }

    private object? Read(SplitHandler handler, object command, ReadSet reads)
    {
        var (rows, watch) = (versions.Current.Definition.Rows, versions.Current.Definition.Watch);
        watch.EnterAs(HandlerKind.Speculation, command);
        rows?.Reads = reads;
        rows?.IsReadOnly = true;
        try
        {
            return handler.Read(command);
        }
        finally
        {
            rows?.IsReadOnly = false;
            rows?.Reads = null;
            watch.Exit();
        }
    }

    private bool Validate(ReadSet? reads)
    {
        if (reads is null)
            return false;
        var changed = versions.Rows is { } rows ? reads.FindChanged(rows) : null;
        if (changed is null)
            _hot.OnUnchanged(reads);
        else
            _hot.OnChanged(changed);
        return changed is null;
    }

    private void RemoveFirst()
    {
        var prepared = _prepared.Dequeue();
        prepared.Computation?.TryClaim();
        _bytes -= prepared.Bytes;
        _computations -= prepared.Reads is null ? 0 : 1;
    }

    // The commands of timers and effects depend on the state, so they are not known early.
    private static ReadOnlyMemory<byte> BodyOf(Entry entry)
    {
        var kind = entry.Kind.Unchecked;
        if (kind == EntryKind.SessionCommand || kind == EntryKind.VettedSessionCommand)
            return SessionCommand.TryDecode(entry.Payload, out var command) ? command.Body : default;
        return kind == EntryKind.Command || kind == EntryKind.VettedCommand ? entry.Payload : default;
    }

    private sealed record Prepared(EntryId Id, long Bytes)
    {
        /// <summary>The deserialized command, unless a step has had it and may have changed it.</summary>
        public object? Command { get; init; }

        /// <summary>Null if no step has run.</summary>
        public ReadSet? Reads { get; init; }

        public EarlyComputation? Computation { get; init; }

        /// <summary>True once it is the entry's turn, and the reads were found unchanged.</summary>
        public bool IsValid { get; set; }
    }
}
