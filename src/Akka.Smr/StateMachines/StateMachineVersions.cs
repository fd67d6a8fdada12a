using Akka.Actor;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The versions of a state machine that this node's code can run, and the one that is in force in the group. All replicas change at the same
/// entry of the log; entries from before are run by what was in force then.
/// </summary>
internal sealed class StateMachineVersions
{
    // The newest first.
    private readonly List<StateMachineInstance> _copies = [];

    /// <summary>Makes the state machines of all versions. It must be called in the actor of the newest one.</summary>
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
                throw new InvalidOperationException($"{machine.GetType()} names {upgrade.Before.Type} as the version before it: that must be a state machine of a version below {machine.Definition.Since}.");
            before.Definition.Close();
            before.Definition.Agenda = Agenda;
            (before.Apply.CommandEntered, before.Apply.QueryEntered) = (newest.Apply.CommandEntered, newest.Apply.QueryEntered);
            machine = before;
        }

        Restore(1);
    }

    /// <summary>Timers, and calls to the outside: the same for all versions.</summary>
    public ScheduledWork Agenda { get; }

    /// <summary>The state machine of the newest version that this code can run.</summary>
    public StateMachineInstance Newest => _copies[0];

    /// <summary>The version in force.</summary>
    public int InForce { get; private set; }

    /// <summary>The state machine that runs it; null if this code has none.</summary>
    public StateMachineInstance? Present { get; private set; }

    /// <summary>The same, for whoever can't do without. Throws <see cref="UnknownVersionException"/>, which ends the replica until another version is installed.</summary>
    public StateMachineInstance Current => Present ?? throw new UnknownVersionException(
        $"the group runs version {InForce} of its state machine, and the code of this node {(InForce > Newest.Definition.Version ? $"ends with version {Newest.Definition.Version}" : $"begins with version {_copies[^1].Definition.Since}")}.");

    /// <summary>Tells the machines of all versions what runs them.</summary>
    public void RunBy(EntryRunner runner)
    {
        foreach (var copy in _copies)
            copy.Definition.Runner = runner;
    }

    /// <summary>Everything is to be as of a time when this version was in force. The state is to be restored next.</summary>
    public void Restore(int version)
    {
        InForce = version;
        Use(PlaceOf(version));
    }

    /// <summary>
    /// Another version is in force from here on. The state goes through all versions in between. Where this code knows nothing from before,
    /// nobody can have run a command yet, or it would have stopped there: so the new version begins as its constructor has made it.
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
