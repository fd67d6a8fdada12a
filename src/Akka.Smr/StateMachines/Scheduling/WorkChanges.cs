using System.Buffers;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>Makes the current command's changes to timers and effects, and undoes them if the command fails.</summary>
internal sealed class WorkChanges(TimerQueue timers, EffectTable effects, Feed feed, WorkUpdates updates, WorkEncoder encoder)
{
    // The largest change buffer that is retained for reuse by the next command.
    private const int MaxRetainedBufferBytes = 4096;

    private readonly List<(PendingTimer? Before, PendingTimer? After)> _timerChanges = [];
    private readonly List<PendingEffect> _addedEffects = [];
    private readonly List<PendingTell> _addedTells = [];
    private readonly List<Range> _changedPayloads = [];
    private ArrayBufferWriter<byte>? _changeBytes;

    /// <summary>The last command's changes, serialized for the digest; usually empty. The next command overwrites the buffer.</summary>
    public ReadOnlyMemory<byte> Bytes { get; private set; }

    public ChangeRecord Copy() => Bytes.IsEmpty ? default : new ChangeRecord(Bytes.ToArray(), [.. _changedPayloads]);

    public void ClearBytes() => Bytes = default;

    public void AddTimer(PendingTimer timer) => _timerChanges.Add((timers.Put(timer), timer));

    public void RemoveTimer(string key)
    {
        if (timers.Remove(key) is { } timer)
            _timerChanges.Add((timer, null));
    }

    public void AddEffect(PendingEffect effect)
    {
        effects.Add(effect);
        _addedEffects.Add(effect);
    }

    public void AddTell(PendingTell tell) => _addedTells.Add(tell);

    /// <summary>Keeps the changes of the current command, which has succeeded.</summary>
    public void Accept()
    {
        var isChanging = _timerChanges.Count > 0 || _addedEffects.Count > 0 || _addedTells.Count > 0;
        if (!isChanging && !feed.IsChanging)
            return;
        Bytes = Encode();
        feed.Accept();
        if (isChanging)
            updates.OnAccepted(_addedEffects, _addedTells);
        _timerChanges.Clear();
        _addedEffects.Clear();
        _addedTells.Clear();
    }

    /// <summary>Undoes any changes that were not accepted.</summary>
    public void Undo()
    {
        for (var i = _timerChanges.Count - 1; i >= 0; i--)
        {
            var (before, after) = _timerChanges[i];
            if (after is not null)
                timers.Remove(after.Key);
            if (before is not null)
                timers.Put(before);
        }

        foreach (var effect in _addedEffects)
            effects.Remove(effect.Id);
        _timerChanges.Clear();
        _addedEffects.Clear();
        _addedTells.Clear();
        feed.DiscardPending();
    }

    private ReadOnlyMemory<byte> Encode()
    {
        var changes = _changeBytes = _changeBytes is { Capacity: <= MaxRetainedBufferBytes } ? _changeBytes : new ArrayBufferWriter<byte>();
        changes.ResetWrittenCount();
        _changedPayloads.Clear();
        foreach (var (before, after) in _timerChanges)
        {
            if (after is null)
            {
                ScheduledWorkCodec.Write(changes, global::System.Text.Encoding.UTF8.GetBytes(before!.Key));
                continue;
            }

            var hashed = encoder.SortedFormOf(after.Command) is { } sorted ? after with { Command = sorted } : after;
            ScheduledWorkCodec.Write(changes, hashed);
            EndsWith(hashed.Command);
        }

        foreach (var effect in _addedEffects)
        {
            var hashed = encoder.SortedFormOf(effect.Message) is { } sorted ? effect with { Message = sorted } : effect;
            ScheduledWorkCodec.Write(changes, hashed);
            EndsWith(hashed.Message);
        }

        foreach (var (payload, sorted) in feed.Published)
        {
            var hashed = sorted is null ? payload : sorted.AsMemory();
            ScheduledWorkCodec.Write(changes, hashed.Span);
            EndsWith(hashed);
        }

        return changes.WrittenMemory;

        void EndsWith(ReadOnlyMemory<byte> payload) => _changedPayloads.Add((changes.WrittenCount - payload.Length)..changes.WrittenCount);
    }
}
