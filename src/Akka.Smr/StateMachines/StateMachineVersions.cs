using Akka.Actor;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The state machine versions that this node's code can run, and the version that is active in the group. All replicas switch at the same
/// log entry. Earlier entries are run by the version that was active at the time.
/// </summary>
internal sealed class StateMachineVersions
{
    // The newest first.
    private readonly List<StateMachineInstance> _copies = [];

    /// <summary>Creates the state machines of all versions. It must be called inside the actor of the newest version.</summary>
    public StateMachineVersions(StateMachineBase newest, Akka.Serialization.Serialization serialization, Func<Props, ActorBase> make)
    {
        Agenda = newest.Definition.Agenda;
        var oneSided = new NonDeterministicFailure(newest.GetType().Assembly);
        for (var machine = newest; machine is not null;)
        {
            _copies.Add(new StateMachineInstance(machine, serialization, oneSided));
            if (machine.Definition.Upgrade is not { } upgrade)
                break;
            if (make(upgrade.Before) is not StateMachineBase before || before.Definition.Version >= machine.Definition.Since)
                throw new InvalidOperationException($"{machine.GetType()} names {upgrade.Before.Type} as its previous version, but that must be a state machine with a version below {machine.Definition.Since}.");
            before.Definition.Close();
            before.Definition.Agenda = Agenda;
            (before.Apply.CommandEntered, before.Apply.QueryEntered) = (newest.Apply.CommandEntered, newest.Apply.QueryEntered);
            machine = before;
        }

        Restore(1);
    }

    /// <summary>The pending timers and effects, shared by all versions.</summary>
    public ScheduledWork Agenda { get; }

    /// <summary>The state machine of the newest version that this code can run.</summary>
    public StateMachineInstance Newest => _copies[0];

    /// <summary>The active version.</summary>
    public int InForce { get; private set; }

    /// <summary>The state machine of the active version; null if this code cannot run it.</summary>
    public StateMachineInstance? Present { get; private set; }

    /// <summary>
    /// The state machine of the active version. Throws <see cref="UnknownVersionException"/> if this code cannot run it, which stops the
    /// replica until another version is installed.
    /// </summary>
    public StateMachineInstance Current => Present ?? throw new UnknownVersionException(
        $"the group runs version {InForce} of its state machine, but the code on this node {(InForce > Newest.Definition.Version ? $"supports only versions up to {Newest.Definition.Version}" : $"supports only versions from {_copies[^1].Definition.Since}")}.");

    /// <summary>Gives the state machines of all versions their runner.</summary>
    public void RunBy(EntryRunner runner)
    {
        foreach (var copy in _copies)
            copy.Definition.Runner = runner;
    }

    /// <summary>Activates a version without converting the state. The caller must restore the state next.</summary>
    public void Restore(int version)
    {
        InForce = version;
        Use(PlaceOf(version));
    }

    /// <summary>
    /// Switches to a later version, upgrading the state through all versions in between. If this code lacks the previous version, no
    /// command can have run yet, or the replica would have stopped there. The new version then starts from its initial state.
    /// </summary>
    public void Switch(int version)
    {
        var (from, to) = (PlaceOf(InForce), PlaceOf(version));
        InForce = version;
        if (to is not { } target)
        {
            Use(null);
            _ = Current;
            return;
        }

        for (var place = from - 1; place >= target; place--)
            _copies[place.Value].TakeOver(_copies[place.Value + 1]);
        if (from is null)
            _copies[target].BeginAnew(default);
        Use(target);
    }

    private void Use(int? place)
    {
        Present = place is { } known ? _copies[known] : null;
        if (Present is not { } present)
            return;
        Agenda.Handlers = present.Definition.Handlers;
        present.Machine.Apply.Version = InForce;
    }

    private int? PlaceOf(int version)
    {
        for (var i = 0; i < _copies.Count; i++)
        {
            if (_copies[i].Definition.Since <= version)
                return _copies[i].Definition.Version >= version ? i : null;
        }

        return null;
    }
}
