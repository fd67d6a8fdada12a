namespace Akka.Smr.Raft;

/// <summary>The effects of one step, in order. The array is reused for the next step.</summary>
internal sealed class EffectBuffer
{
    private Effect[] _effects = new Effect[4];
    private int _count;

    public ReadOnlySpan<Effect> All => _effects.AsSpan(0, _count);

    public void Add(in Effect effect)
    {
        if (_count == _effects.Length)
            Array.Resize(ref _effects, 2 * _count);
        _effects[_count++] = effect;
    }

    /// <summary>
    /// Discards the effects of a failed step, except for replies to waiters. Reads that were about to be served fail instead.
    /// </summary>
    public void KeepOnlyReplies()
    {
        var kept = 0;
        for (var i = 0; i < _count; i++)
        {
            var effect = _effects[i];
            if (effect.Kind == EffectKind.ReadReady)
                effect = Effect.ReadFailed(effect.Waiters, RefusalReason.Halted, default);
            if (effect.Kind is EffectKind.Admitted or EffectKind.Refused or EffectKind.ReadFailed or EffectKind.Lost
                or EffectKind.ChangeDone or EffectKind.TransferDone)
                _effects[kept++] = effect;
        }

        Array.Clear(_effects, kept, _count - kept);
        _count = kept;
    }

    /// <summary>Removes all effects and releases the objects that they refer to.</summary>
    public void Clear()
    {
        Array.Clear(_effects, 0, _count);
        _count = 0;
    }
}
