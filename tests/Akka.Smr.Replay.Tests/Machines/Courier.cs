using Akka.Smr.Calls;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replay.Tests.Machines;

/// <summary>Starts a timer whose key is padded to a length.</summary>
public sealed record Remind(string Text, TimeSpan Delay, int KeyLength = 0);

public sealed record RemindOfParcel(int Weight);

/// <summary>Starts the effect <see cref="Deliver"/>.</summary>
public sealed record RequestDelivery(string Text, bool InOrder = false);

/// <summary>Sends a <see cref="Delivered"/> to an aggregate.</summary>
public sealed record Forward(string Id);

public sealed record Deliver(string Text);

/// <summary>The message of timers, and the result of effects. Its handlers throw for a text that starts with "broken".</summary>
public sealed record Delivered(string Text)
{
    public string TextOrThrow() =>
        Text.StartsWith("broken", StringComparison.Ordinal) ? throw new InvalidOperationException("The delivery is broken.") : Text;
}

/// <summary>Loses its private field when it is serialized.</summary>
public sealed class Parcel
{
    private readonly List<int> _weights = [];

    public Parcel Add(int weight)
    {
        _weights.Add(weight);
        return this;
    }

    public int Total(int packaging) => _weights.Sum(weight => weight + packaging);
}

/// <summary>A replicated actor with timers and effects.</summary>
public sealed class Courier : StateMachineActor
{
    private List<string> _notes = [];

    public Courier(bool handlesGivenUp)
    {
        Command<Remind>(command =>
        {
            Timers.StartSingleTimer(command.Text.PadRight(command.KeyLength, '.'), new Delivered(command.Text), command.Delay);
            return Note("reminded");
        });
        Command<RemindOfParcel>(command =>
        {
            Timers.StartSingleTimer("parcel", new Parcel().Add(command.Weight), TimeSpan.FromMilliseconds(10));
            return Note("reminded");
        });
        Command<RequestDelivery>(command =>
        {
            if (command.InOrder)
                Effects.RunInOrder(new Deliver(command.Text));
            else
                Effects.Run(new Deliver(command.Text));
            return Note("dispatched");
        });
        Command<Forward>(command =>
        {
            Effects.Execute("r", command.Id, new Delivered("forwarded"));
            return Note("forwarded");
        });
        Command<Delivered>(command => Note(command.TextOrThrow()));
        Command<Parcel>(command => Note($"parcel of {command.Total(packaging: 1)}"));
        Command<CommandAnswered>(answer => Note($"answered {answer.Value}"));
        if (handlesGivenUp)
            Command<EffectGivenUp>(_ => Note("given up"));
        Snapshot(() => _notes.ToArray(), notes => _notes = [.. notes]);
    }

    private string Note(string text)
    {
        _notes.Add(text);
        return text;
    }
}
