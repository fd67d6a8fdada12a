using Akka.Smr.Calls;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Sagas;

/// <summary>Makes a caller execute a command in the aggregate "depot" of a region.</summary>
internal sealed record Dispatch(string Region, object Command);

/// <summary>Makes a caller run an ordinary effect.</summary>
internal sealed record Announce(int[] Numbers);

internal sealed record Jotted(string Line);

internal sealed record Lines(string[] All);

internal sealed record GetLines;

internal sealed record Deliver(string Parcel, int ReplyLength = 1);

[MayBeDropped]
internal sealed record DropOff;

internal sealed record Unwanted(string Parcel);

/// <summary>Calls other aggregates, and records their answers.</summary>
internal sealed class Courier : Aggregate<Lines>
{
    public Courier()
        : base(new Lines([]))
    {
        Command<Dispatch>((_, c) =>
        {
            Effects.Execute(c.Region, "depot", c.Command);
            return Reply(null);
        });
        Command<Announce>((_, c) =>
        {
            Effects.Run(c);
            return Reply(null);
        });
        Command<Jotted>((_, c) => Persist(c));
        Command<CommandAnswered>((_, answer) => Persist(new Jotted($"{Describe(answer)}{Tenant(this)}")));
        Command<EffectGivenUp>((_, _) => Persist(new Jotted("given up")));
        Event<Jotted>(static (lines, e) => new Lines([.. lines.All, e.Line]));
        Query<GetLines>(static lines => lines);
    }

    public static string Tenant(AggregateBase aggregate) =>
        aggregate.Current().Metadata.TryGetValue("tenant", out var tenant) ? $" for {tenant}" : "";

    public static string Describe(CommandAnswered answer)
    {
        try
        {
            return answer.IsDone ? $"done {answer.Value}" : $"refused {answer.Refusal} {answer.RefusalValue}";
        }
        catch (InvalidOperationException)
        {
            return "done without a value";
        }
    }
}

/// <summary>Records every delivery, also a repeated one.</summary>
internal sealed class Depot : Aggregate<Lines>
{
    public Depot(Func<bool> isBroken)
        : base(new Lines([]))
    {
        Command<Deliver>((_, c) => isBroken() ? throw new InvalidOperationException("The depot is broken.")
            : c.Parcel == "bomb" ? Refuse(new Unwanted(c.Parcel))
            : Persist(new Jotted(c.Parcel + Courier.Tenant(this))).Reply(new string('r', c.ReplyLength)));
        Command<DropOff>((_, _) => Reply(null));
        Event<Jotted>(static (lines, e) => new Lines([.. lines.All, e.Line]));
        Query<GetLines>(static lines => lines);
    }
}

/// <summary>Like <see cref="Courier"/>, as a replicated actor.</summary>
internal sealed class CourierActor : StateMachineActor
{
    private Lines _lines = new([]);

    public CourierActor()
    {
        Command<Dispatch>(c =>
        {
            Effects.Execute(c.Region, "depot", c.Command);
            return null;
        });
        Command<CommandAnswered>(answer => _lines = new Lines([.. _lines.All, Courier.Describe(answer)]));
        Query<GetLines>(_ => _lines);
        Snapshot(() => _lines, saved => _lines = saved);
    }
}
