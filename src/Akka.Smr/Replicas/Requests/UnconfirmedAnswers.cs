using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Holds a follower's answers until receipts have confirmed the state from which they were computed. Holding the queries instead would
/// starve them, because under continuous writes the newest results are never confirmed.
/// </summary>
/// <param name="incarnation">The replica.</param>
/// <param name="release">Gets the number of a query and its outcome, or null if that cannot be confirmed.</param>
internal sealed class UnconfirmedAnswers(IReplicaIncarnation incarnation, Action<long, Outcome?> release)
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly Queue<(long Number, Outcome Outcome, LogIndex Index, TimeSpan Deadline)> _held = [];

    /// <summary>The index up to which receipts have confirmed the results, or none are needed.</summary>
    public LogIndex Confirmed { get; private set; }

    /// <summary>True if the applied state may still be contradicted. A leader's cannot, once it has applied all earlier terms.</summary>
    public bool MustHold => incarnation.Core is var core && core.AppliedIndex > Confirmed
        && !(incarnation.Role == RoleKind.Leader && core.IdAt(core.AppliedIndex)?.Term == core.Term);

    private ReplicaTimer PatienceTimer => field ??= new(incarnation, Expire);

    /// <summary>Holds an answer that was computed from the applied state, for one election timeout at most.</summary>
    public void Hold(long number, in Outcome outcome)
    {
        var patience = _host.Settings.Raft.ElectionTimeoutMin;
        _held.Enqueue((number, outcome, incarnation.Core.AppliedIndex, _host.Clock + patience));
        if (!PatienceTimer.IsActive)
            PatienceTimer.Start(patience);
    }

    /// <summary>Releases the confirmed answers. A snapshot confirms none, because it replaces the results without comparing them.</summary>
    public void OnConfirmed(LogIndex index, bool isRestored)
    {
        Confirmed = index;
        if (_held.Count == 0)
            return;
        while (_held.TryPeek(out var first) && (isRestored || first.Index <= index))
            release(_held.Dequeue().Number, isRestored ? null : first.Outcome);
        incarnation.SendAnswers();
    }

    private void Expire()
    {
        while (_held.TryPeek(out var first) && first.Deadline <= _host.Clock)
            release(_held.Dequeue().Number, null);
        if (_held.TryPeek(out var next))
            PatienceTimer.Start(next.Deadline - _host.Clock);
        incarnation.SendAnswers();
    }
}
