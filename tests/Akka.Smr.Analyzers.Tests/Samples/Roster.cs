using Akka.Smr.StateMachines;

namespace Roster;

public sealed record Go;
public sealed record Names(IEnumerable<string> All);

/// <summary>Replicas compare their events, timers and calls, and the order in which these were made.</summary>
public sealed class Roster : StateMachineActor
{
    private readonly HashSet<string> _names = [];
    private readonly SortedSet<string> _sorted = new(StringComparer.Ordinal);

    public Roster()
    {
        Command<Go>(_ =>
        {
            Publish(new Names(_names)); // SMR0010
            Publish(_names.ToList()); // SMR0010
            Timers.StartPeriodicTimer("all", new Names(_names), TimeSpan.FromSeconds(1)); // SMR0010
            Effects.Run(_names); // SMR0010
            Effects.RunInOrder(_names); // SMR0010
            foreach (var name in _names) // SMR0010
                Publish(name);
            foreach (var name in _names) // SMR0010
                Timers.Cancel(name);

            Publish(new Names(_sorted));
            Publish(_names.Count);
            foreach (var name in _sorted)
                Effects.Run(name);

            // What is told is told by the leader alone.
            Effects.Tell("/user/mailer", _names);
            foreach (var name in _names)
                Effects.Tell("/user/mailer", Timers.IsTimerActive(name));
            return null;
        });
        Snapshot(() => 0, _ => { });
    }
}
