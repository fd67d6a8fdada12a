using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Raft;

/// <summary>
/// The only path for outgoing messages. Holds each message until exactly the current term and vote are durable (§3.4, §3.8), so that
/// callers need not check. Messages held for an earlier term are never sent.
/// </summary>
internal sealed class Outbox(int maxHeld, EffectBuffer effects)
{
    private readonly List<Envelope> _held = [];

    /// <summary>Number of messages held back.</summary>
    public int Held => _held.Count;

    public IReadOnlyList<Envelope> HeldMessages => _held;

    public void Send(Envelope envelope, HardState hard, RecordWriter storage)
    {
        if (storage.HasDurable(hard))
        {
            effects.Add(Effect.Send(envelope));
            return;
        }

        if (_held.Count == maxHeld)
            _held.RemoveAt(0);
        _held.Add(envelope);
    }

    /// <summary>Sends the held messages if the term and vote are now durable.</summary>
    public void Release(HardState hard, RecordWriter storage)
    {
        if (_held.Count == 0 || !storage.HasDurable(hard))
            return;
        foreach (var envelope in _held)
            effects.Add(Effect.Send(envelope));
        _held.Clear();
    }

    /// <summary>Discards the held messages when the term increases, because they are obsolete.</summary>
    public void DiscardHeld() => _held.Clear();

    public Outbox Clone(EffectBuffer into)
    {
        var clone = new Outbox(maxHeld, into);
        clone._held.AddRange(_held);
        return clone;
    }
}
