using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replay.Tests.Machines;

/// <summary>Ends a shipment.</summary>
public sealed record Archive;

/// <summary>Both the event and the state of a shipment.</summary>
public sealed record Tracked(string Text);

/// <summary>An aggregate with the timers and effects of a <see cref="Courier"/>. It ignores an effect that is given up.</summary>
public sealed class Shipment : Aggregate<Tracked>
{
    public Shipment()
        : base(new Tracked("new"))
    {
        Command<Remind>((_, command) =>
        {
            Timers.StartSingleTimer(command.Text, new Delivered(command.Text), command.Delay);
            return Track("reminded");
        });
        Command<RequestDelivery>((_, command) =>
        {
            if (command.InOrder)
                Effects.RunInOrder(new Deliver(command.Text));
            else
                Effects.Run(new Deliver(command.Text));
            return Track("dispatched");
        });
        Command<Forward>((_, command) =>
        {
            Effects.Execute("r", command.Id, new Delivered("forwarded"));
            return Track("forwarded");
        });
        Command<Delivered>(static (_, command) => Track(command.TextOrThrow()));
        Command<CommandAnswered>(static (_, answer) => Track($"answered {answer.Value}"));
        Command<EffectGivenUp>(static (_, _) => Reply("ignored"));
        Command<Archive>(static (_, _) => Persist(new Tracked("packed"), new Tracked("archived")).End().Reply("archived"));
        Event<Tracked>(static (_, tracked) => tracked);
    }

    private static Decision<Tracked> Track(string text) => Persist(new Tracked(text)).Reply(text);
}
