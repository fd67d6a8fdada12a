using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.History.Tests;

internal sealed record Write(string Text, string? Tag = null);

internal sealed record Written(string Text, string? Tag = null);

/// <summary>Both a command and its event. It ends the aggregate.</summary>
internal sealed record Close;

/// <summary>Writes a text after an hour.</summary>
internal sealed record WriteLater(string Text);

/// <summary>Both a command and an event of a type that is no longer current.</summary>
internal sealed record Scribble(string Text) : IFormerEvent
{
    public object Today() => new Written(Text.ToUpperInvariant());
}

/// <summary>Replies with the last text.</summary>
internal sealed record Quote;

/// <summary>Is refused, with the last text as the reason.</summary>
internal sealed record Complain;

/// <summary>Is refused, with the text in the refusal's value.</summary>
internal sealed record ComplainOf(string Text);

/// <summary>Both a command and the message of its effect, which no worker answers.</summary>
internal sealed record Mail(string Text);

internal sealed record Read;

internal sealed record Pages(int Count, string Last);

/// <summary>Counts the texts that it receives, and keeps the last one. It replies with the count.</summary>
internal sealed class Notebook : Aggregate<Pages>
{
    public Notebook()
        : base(new Pages(0, ""))
    {
        Command<Write>((_, write) => Persist(new Written(write.Text, write.Tag)).Reply(state => state.Count));
        Command<Scribble>((_, scribble) => Persist(scribble).Reply(state => state.Count));
        Command<Close>((_, close) => Persist(close).End().Reply(0));
        Command<WriteLater>((_, later) =>
        {
            Timers.StartSingleTimer("later", new Write(later.Text), TimeSpan.FromHours(1));
            return Reply(0);
        });
        Command<Quote>((state, _) => Reply(state.Last));
        Command<Complain>((state, _) => Refuse(state.Last));
        Command<ComplainOf>((_, complaint) => Refuse(new Written(complaint.Text)));
        Command<Mail>((_, mail) =>
        {
            Effects.Run(mail);
            return Reply(0);
        });
        Command<EffectGivenUp>((_, _) => Reply(0));
        Tag<Written>(written => written.Tag is null ? [] : [written.Tag]);
        Event<Written>((state, written) => new Pages(state.Count + 1, written.Text));
        Event<Scribble>((state, scribble) => new Pages(state.Count + 1, scribble.Text));
        Event<Close>((state, _) => state);
        Query<Read>(state => state);
    }
}
