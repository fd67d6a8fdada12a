using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;

namespace Upgrades;

public sealed record Sell;
public sealed record Old(string Id, ImmutableHashSet<string> Labels);
public sealed record Till(string Id, ImmutableHashSet<string> Labels, DateTimeOffset Since);

public sealed class First : Aggregate<Old>
{
    public First() => Command<Sell>((_, _) => Reply((Id, Apply.UtcNow)));
}

/// <summary>An aggregate is upgraded in whichever command, query or snapshot comes to it first.</summary>
public sealed class Second : Aggregate<Till>
{
    public Second()
    {
        Command<Sell>((_, _) => Reply((Id, Apply.UtcNow, Stamp())));
        Upgrade<Old>(Props.Create<First>(), old =>
        {
            Timers.StartSingleTimer("sale", new Sell(), TimeSpan.Zero); // SMR0014
            Effects.Run(new Sell()); // SMR0014
            Log.Info("{0} is upgraded.", Id); // SMR0014
            return new Till(Id, old.Labels, Apply.UtcNow); // SMR0014 SMR0014
        });
        Upgrade<Old>(Props.Create<First>(), Take);
        Upgrade<Old>(Props.Create<First>(), old => new Till(old.Id, old.Labels, DateTimeOffset.UtcNow)); // SMR0001
        Upgrade<Old>(Props.Create<First>(), old => new Till(string.Concat(old.Labels), [], default)); // SMR0010

        // The handlers of the version before are no part of the upgrade.
        Upgrade<Old>(Props.Create(() => new First()), old => new Till(old.Id + nameof(Id), old.Labels, default));
    }

    private Till Take(Old old) => new(old.Id, old.Labels, Stamp());

    private DateTimeOffset Stamp() => Apply.UtcNow; // SMR0014
}

/// <summary>A state machine is upgraded at one place in the log.</summary>
public sealed class Plain : StateMachineActor
{
    private DateTimeOffset _since;

    public Plain()
    {
        Upgrade<int>(Props.Empty, _ => _since = Apply.UtcNow);
        Snapshot(() => _since, since => _since = since);
    }
}
