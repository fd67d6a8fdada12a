using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Corpus.Tests.Unions;

/// <summary>An actor whose state lists the messages that its handlers have received.</summary>
public sealed class Clerk : StateMachineActor
{
    private string _seen = "";

    /// <param name="extra">Selects one more handler.</param>
    public Clerk(Clerk.Extra extra)
    {
        Command<Request>(request => Note($"union {request.Value?.GetType().Name}"));
        Command<Pay, int>(static pay => pay.Amount, (_, amount) => Note($"pay {amount}"));
        Query<Question>(question => question.Value is AskFor ask ? ask.Answer : _seen);
        Command<ReplyWith>(static command => command.Reply);
        Command<Schedule>(command =>
        {
            Timers.StartSingleTimer("later", command.Message, TimeSpan.FromSeconds(1));
            return "";
        });
        Command<RunEffect>(command =>
        {
            Effects.Run(command.Effect);
            return "";
        });
        if (extra == Extra.Refunds)
            Command<Refund>(refund => Note($"refund {refund.Amount}"));
        if (extra == Extra.Objects)
            Command<object>(other => Note($"object {other.GetType().Name}"));
        Snapshot(() => _seen, seen => _seen = seen);
    }

    public enum Extra { None, Refunds, Objects }

    private string Note(string text)
    {
        _seen += $"{text};";
        return text;
    }
}

/// <summary>An aggregate whose state lists the events that its handlers have received.</summary>
public sealed class Desk : Aggregate<string>
{
    public Desk()
        : base("")
    {
        CommandAsync<Request>(static (_, request) => Task.FromResult(Persist(request).Reply($"union {request.Value?.GetType().Name}")));
        Command<Pay>(static (_, pay) => Persist(pay).Reply($"pay {pay.Amount}"));
        Query<Question>(static (seen, question) => question.Value is AskFor ask ? ask.Answer : seen);
        Command<ReplyWith>(static (_, command) => Reply(command.Reply));
        Command<RefuseWith>((_, command) => Refuse(command.Value));
        Command<Store>(static (_, command) => Persist(command.Event).Reply(""));
        Command<Schedule>((_, command) =>
        {
            Timers.StartSingleTimer("later", command.Message, TimeSpan.FromSeconds(1));
            return Reply("");
        });
        Command<RunEffect>((_, command) =>
        {
            Effects.Run(command.Effect);
            return Reply("");
        });
        Command<Forward>((_, command) =>
        {
            Effects.Execute(UnionCluster.Region, command.Id, command.Command);
            return Reply("");
        });
        Command<CommandAnswered>(static (_, answer) => Persist(new Pay(AmountIn(answer))));
        Event<Request>(static (seen, request) => $"{seen}union {request.Value?.GetType().Name};");
        Event<Pay>(static (seen, pay) => $"{seen}pay {pay.Amount};");
        Event<Archived>(static (seen, _) => $"{seen}archived;");
        Tag<Request>(["request"]);
        Tag<Open>(static open => [open.Name]);
    }

    private static int AmountIn(CommandAnswered answer) => SmrUnion.TryGet<Accepted>(answer.Value, out var one) ? one.Number : -1;
}

public union Archived(FormerPay);

public sealed record FormerPay(int Sum) : IFormerEvent
{
    public object Today() => new Pay(Sum);
}
