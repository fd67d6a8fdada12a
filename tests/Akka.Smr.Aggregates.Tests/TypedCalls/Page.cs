using Akka.Smr.Calls;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.TypedCalls;

internal sealed record Edit(string Text);

/// <summary>Like <see cref="Edit"/>, with an asynchronous handler.</summary>
internal sealed record EditSlowly(string Text);

/// <summary>Is refused with a <see cref="NoPage"/> of this size, or throws if the size is negative.</summary>
internal sealed record Protest(int Size);

/// <summary>Starts a timer and an effect.</summary>
internal sealed record Publish;

/// <summary>The command of the timer, and the reply to the effect. It throws while <see cref="PageLog.IsBroken"/> is set.</summary>
internal sealed record Stamp(string Text);

internal sealed record Delete;

/// <summary>Both a command and its event, whose handler uses <c>Current()</c>.</summary>
internal sealed record Peek;

/// <summary>A command that has an event of the feed inside.</summary>
internal sealed record Quote(AggregateEvent Of);

internal sealed record ReadPage;

internal sealed record Edited(string Text);

internal sealed record NoPage(string Id);

internal sealed record PageState(string? Text);

/// <summary>The observations of the handlers of all replicas.</summary>
internal sealed class PageLog
{
    public List<string> SlowEdits { get; } = [];

    public bool IsBroken { get; set; }
}

/// <summary>Replies to an edit with the version and the user that its handler has seen.</summary>
internal sealed class Page : Aggregate<PageState>
{
    public Page(PageLog log)
    {
        Command<Edit>((_, c) => Persist(new Edited(c.Text)).Reply(_ => Seen()));
        CommandAsync<EditSlowly>(async (_, c) =>
        {
            await Task.CompletedTask;
            log.SlowEdits.Add(c.Text);
            return Persist(new Edited(c.Text)).Reply(Seen());
        });
        Command<Protest>((_, c) => this.Refuse(new NoPage(new string('x', c.Size))));
        Command<Publish>((_, _) =>
        {
            Timers.StartSingleTimer("stamp", new Stamp("timer"), TimeSpan.FromSeconds(1));
            Effects.Run(new Publish());
            return Persist(new Edited("published"));
        });
        Command<Stamp>((_, c) => log.IsBroken ? throw new InvalidOperationException("broken") : Persist(new Edited(c.Text)));
        Command<EffectGivenUp>((_, _) => Reply(Seen()));
        Command<Delete>((_, _) => Persist(new Edited("")).End());
        Command<Peek>((_, c) => Persist(c));
        Command<Quote>((_, c) => Reply(c.Of.Metadata.Count));
        Event<Edited>((_, e) => new PageState(e.Text));
        Event<Peek>((_, _) => new PageState(Seen()));
        Query<ReadPage>(state => this.Current().Exists ? state.Text : this.Refuse(new NoPage(Id), "no such page"));
    }

    // A released program may have a member of this name.
    public string Current { get; } = "mine";

    private string Seen() => $"{this.Current().Version} {this.Current().Metadata.GetValueOrDefault("user")}".TrimEnd();
}
