using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>Tells a waiting journal that it may read its storage.</summary>
internal sealed record RecoveryPermitted : ILocalMessage;

/// <summary>
/// Limits how many journals of one plugin instance recover at a time. If a thousand did, their requests would time out in the storage's
/// queue, and their groups would all hold elections at once. Storage that hangs delays only the groups that share it. Thread-safe.
/// </summary>
internal sealed class RecoveryPermits
{
    /// <summary>The number of journals that recover together while none has to wait.</summary>
    public const int Burst = 32;

    /// <summary>
    /// The number that recover together while others wait. Each recovery takes longer on a busy node, so a small number makes groups start
    /// only as fast as the node completes their elections.
    /// </summary>
    public const int Sustained = 8;

    private readonly HashSet<IActorRef> _holders = [];
    private readonly List<IActorRef> _waiting = [];

    /// <summary>True while journals wait for a permit. The value may be stale.</summary>
    public bool HasBacklog => _waiting.Count > 0;

    public static RecoveryPermits For(ActorSystem system, string journalId) =>
        PerSystem.Get(system, static _ => new Instances()).ById.GetOrAdd(journalId, static _ => new());

    /// <summary>Returns true if the journal may recover now. Otherwise it receives <see cref="RecoveryPermitted"/> later.</summary>
    public bool Request(IActorRef journal)
    {
        lock (_holders)
        {
            if (!HasBacklog && _holders.Count < Burst)
                return _holders.Add(journal);
            _waiting.Add(journal);
            return false;
        }
    }

    /// <summary>Passes on a journal's permit, or withdraws its request. Idempotent.</summary>
    public void Release(IActorRef journal)
    {
        IActorRef next;
        lock (_holders)
        {
            if (!_holders.Remove(journal))
                _waiting.Remove(journal);
            if (!HasBacklog || _holders.Count >= Sustained)
                return;
            next = _waiting[0];
            _waiting.RemoveAt(0);
            _holders.Add(next);
        }

        next.Tell(new RecoveryPermitted(), ActorRefs.NoSender);
    }

    private sealed class Instances : IExtension
    {
        public ConcurrentDictionary<string, RecoveryPermits> ById { get; } = new(StringComparer.Ordinal);
    }
}
