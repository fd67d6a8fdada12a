using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Roles;

namespace Akka.Smr.Raft;

/// <summary>Holds a replica's current role, carries out its transitions, and reports them and the role's deadline to the host.</summary>
internal sealed class ActiveRole(RaftState state)
{
    private Role? _role;
    private TimeSpan? _armed;
    private (RoleKind Role, Term Term, Identity Leader)? _reportedRole;

    public bool HasStarted => _role is not null;

    /// <summary>The role of a replica that has started. After a halt, it is the last one.</summary>
    public Role Current => _role!;

    public bool IsHalted { get; private set; }

    public RoleKind Kind => IsHalted ? RoleKind.Halted : _role?.Kind ?? RoleKind.Follower;

    public void Become(Role next)
    {
        if (ReferenceEquals(next, _role))
            return;
        var before = _role;
        _role = next;
        before?.OnExit();
    }

    public void OnTimerFired()
    {
        _armed = null;
        Become(Current.OnTimer());
    }

    public void ReportChange()
    {
        var current = (Current.Kind, state.Term, state.Leader);
        if (_reportedRole == current)
            return;
        _reportedRole = current;
        state.Effects.Add(Effect.RoleChanged(current.Kind, current.Term, current.Leader));
    }

    public void ArmTimer()
    {
        // A postponed deadline needs no new timer: the old one fires early and finds nothing due.
        var deadline = Current.Deadline;
        if (_armed <= deadline || deadline == TimeSpan.MaxValue)
            return;
        _armed = deadline;
        state.Effects.Add(Effect.SetTimer(deadline));
    }

    public void Halt(HaltReason reason, string detail)
    {
        Leave();
        state.Effects.Add(Effect.Halt(reason, detail));
    }

    /// <summary>Halts, but leaves it to the caller to report the reason.</summary>
    public void Leave()
    {
        IsHalted = true;
        _role?.OnExit();
        state.Effects.Add(Effect.RoleChanged(RoleKind.Halted, state.Term, Identity.None));
    }

    public ActiveRole Clone(RaftState into) =>
        new(into) { _role = _role?.Clone(into), _armed = _armed, _reportedRole = _reportedRole, IsHalted = IsHalted };
}
