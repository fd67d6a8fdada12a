using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Requests;

namespace Akka.Smr.Replicas.Backups;

/// <summary>
/// Holds back a leader's new commands while a region's backup or a site fixes its cut. A pause ends at its time limit even if the
/// caller has died. That limit affects only availability: a cut succeeds only while its own pause is still in force.
/// </summary>
internal sealed class BackupPauses(IReplicaIncarnation incarnation, CommandAdmission admission)
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<Pause> _pauses = [];

    /// <summary>Starts a caller's pause unless it is in force, and returns its number. A later pause gets another number.</summary>
    public long Start(long caller, TimeSpan limit)
    {
        if (Of(caller) is { } running)
            return running.Number;
        var pause = new Pause(caller, _host.Random.NextLong() | 1, incarnation.Core.Term);
        _pauses.Add(pause);
        admission.IsPaused = true;
        incarnation.Schedule(pause, limit, () => End(caller));
        return pause.Number;
    }

    /// <summary>Returns true if the pause with this number has lasted until now, within one term.</summary>
    public bool IsInForce(long caller, long number) =>
        Of(caller) is { } pause && pause.Number == number && pause.Term == incarnation.Core.Term;

    public void End(long caller)
    {
        if (Of(caller) is not { } pause)
            return;
        _pauses.Remove(pause);
        _host.Timers.Cancel(pause);
        admission.IsPaused = _pauses.Count > 0;
        admission.ProposeAgain();
    }

    private Pause? Of(long caller) => _pauses.Find(pause => pause.Caller == caller);

    /// <summary>One caller's pause.</summary>
    private sealed record Pause(long Caller, long Number, Term Term);
}
