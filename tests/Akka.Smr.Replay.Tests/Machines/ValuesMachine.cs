using Akka.Smr.StateMachines;

namespace Akka.Smr.Replay.Tests.Machines;

public sealed record ReplyWith(string Sample);

public sealed record ScheduleWith(string Sample);

public sealed record Carry(object Sample);

public sealed record Recognize(Closed Singleton, Stage Stage);

public sealed record Decline;

public sealed record Crash;

/// <summary>Has a mutable state, so that an exception makes a replica run the earlier commands again.</summary>
public sealed class ValuesMachine : StateMachineActor
{
    private List<string> _notes = [];

    public ValuesMachine()
    {
        Command<ReplyWith>(static command => Samples.Of(command.Sample));
        Command<ScheduleWith>(command =>
        {
            Timers.StartSingleTimer("carry", new Carry(Samples.Of(command.Sample)), TimeSpan.FromMilliseconds(10));
            return true;
        });
        Command<Carry>(command => Note(command.Sample.GetType().Name));
        Command<Recognize>(command => Note($"{command.Singleton == Closed.Instance} {command.Stage == Stage.Last}"));
        Command<Decline>(static _ => Fail("It is declined."));
        Command<Crash>(_ => throw new InvalidOperationException(Note("The handler has crashed.")));
        Snapshot(() => _notes.ToArray(), notes => _notes = [.. notes]);
    }

    private string Note(string text)
    {
        _notes.Add(text);
        return text;
    }
}
